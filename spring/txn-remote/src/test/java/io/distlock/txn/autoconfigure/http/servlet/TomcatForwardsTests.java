package io.distlock.txn.autoconfigure.http.servlet;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.catalina.Globals;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.webresources.StandardRoot;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockServletContext;

class TomcatForwardsTests {

    @Test
    void reloadedApplicationReplacesTheValveOfItsPredecessor() {
        StandardContext context = new StandardContext();
        MockServletContext servletContext = new MockServletContext();
        servletContext.setAttribute(Globals.RESOURCES_ATTR, new StandardRoot(context));
        TomcatForwards.addTo(servletContext);
        Object predecessor = context.getPipeline().getFirst();

        TomcatForwards.addTo(servletContext);

        assertThat(context.getPipeline().getValves())
                .filteredOn(TomcatForwards.class::isInstance)
                .singleElement()
                .isNotSameAs(predecessor);
    }
}
