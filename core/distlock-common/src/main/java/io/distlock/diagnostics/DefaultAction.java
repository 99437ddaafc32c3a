package io.distlock.diagnostics;

/** The action of a problem that no property names, and whether a property can change it. */
public enum DefaultAction {
    /** Work that could never commit. */
    ALWAYS_REJECTED,

    /** An observed fact whose ordinary consequence is a wrong result. A warning if {@code distlock.strict} is false. */
    REJECTED,

    /** A warning that {@code distlock.diagnostics.reject} can turn into a rejection. */
    WARN,

    /** A warning that can only be ignored, because a rejection would come too late or do harm. */
    NEVER_REJECTED
}
