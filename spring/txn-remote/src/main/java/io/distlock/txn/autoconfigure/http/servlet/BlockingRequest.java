package io.distlock.txn.autoconfigure.http.servlet;

import io.distlock.diagnostics.catalog.CallProblem;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;

/** A request that refuses asynchronous processing, because the transaction is bound to its thread. Confined to that thread. */
final class BlockingRequest extends HttpServletRequestWrapper {

    BlockingRequest(HttpServletRequest request) {
        super(request);
    }

    @Override
    public AsyncContext startAsync() {
        throw notHere();
    }

    @Override
    public AsyncContext startAsync(ServletRequest request, ServletResponse response) {
        throw notHere();
    }

    private static IllegalStateException notHere() {
        return CallProblem.ASYNCHRONOUS_HANDLER.rejection(IllegalStateException::new);
    }
}
