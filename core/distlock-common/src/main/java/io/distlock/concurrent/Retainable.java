package io.distlock.concurrent;

/** A resource that a transaction can retain after the call that acquired it has returned. Not API. */
public interface Retainable {

    /** Records that the call has returned. */
    void markRetained();

    boolean isRetained();
}
