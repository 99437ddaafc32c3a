package com.example.probe;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.core.Ordered;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/** Reports the exceptions of handlers, and leaves their handling to Spring. */
class ExceptionTypes implements HandlerExceptionResolver, Ordered {

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, Object handler, Exception exception) {
        Events.add("exception", describe(exception));
        return null;
    }

    private static String describe(Throwable exception) {
        StringBuilder text = new StringBuilder(exception.getClass().getName());
        for (Throwable suppressed : exception.getSuppressed()) {
            text.append(" suppressing ").append(suppressed.getClass().getName());
        }
        return exception.getCause() == null ? text.toString() : text + " caused by " + describe(exception.getCause());
    }
}
