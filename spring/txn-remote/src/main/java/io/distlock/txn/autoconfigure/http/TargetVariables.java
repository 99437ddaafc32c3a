package io.distlock.txn.autoconfigure.http;

import io.distlock.spring.settings.SectionVariables;

/** Services that take part, in environment variables. */
final class TargetVariables extends SectionVariables {

    TargetVariables() {
        super("distlock.txn.http.targets", HttpBranchProperties.Target.class);
    }
}
