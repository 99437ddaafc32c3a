package io.distlock.txn.autoconfigure.idempotency;

import jakarta.servlet.http.HttpServletResponse;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Marks the response of a servlet request whose idempotent calls were all replayed. Stateless. */
final class ReplayHeader {

    private static final String NAME = "Idempotent-Replayed";
    private static final String HAS_EXECUTED = ReplayHeader.class.getName() + ".hasExecuted";

    private ReplayHeader() {}

    static void record(boolean isReplayed) {
        if (CurrentPrincipal.HAS_SERVLETS) {
            Servlets.record(isReplayed);
        }
    }

    private static final class Servlets {

        private static final Log logger = LogFactory.getLog(ReplayHeader.class);

        static void record(boolean isReplayed) {
            if (RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes request) {
                try {
                    record(isReplayed, request);
                } catch (IllegalStateException e) {
                    logger.debug("The request has ended before this call, which runs on another thread", e);
                }
            }
        }

        /** The attributes reject a request that has ended, whose response may already belong to another one. */
        private static void record(boolean isReplayed, ServletRequestAttributes request) {
            HttpServletResponse response = request.getResponse();
            if (response == null || request.getAttribute(HAS_EXECUTED, RequestAttributes.SCOPE_REQUEST) != null) {
                return;
            }
            if (!isReplayed) {
                request.setAttribute(HAS_EXECUTED, true, RequestAttributes.SCOPE_REQUEST);
            }
            if (isReplayed || response.containsHeader(NAME)) {
                response.setHeader(NAME, String.valueOf(isReplayed));
            }
        }
    }
}
