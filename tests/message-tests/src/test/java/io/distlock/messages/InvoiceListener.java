package io.distlock.messages;

import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.modulith.events.FailedEventPublications;
import org.springframework.modulith.events.ResubmissionOptions;
import org.springframework.scheduling.annotation.Scheduled;

/** The manual's recipe for Spring Modulith. */
class InvoiceListener {

    private final Webhooks webhooks;
    private final FailedEventPublications failed;

    InvoiceListener(Webhooks webhooks, FailedEventPublications failed) {
        this.webhooks = webhooks;
        this.failed = failed;
    }

    @ApplicationModuleListener
    public void sendInvoice(OrderPlaced event) {
        webhooks.post("invoices", event.id());
    }

    @Scheduled(fixedDelayString = "${webhooks.retry-interval:1m}")
    public void retry() {
        failed.resubmit(ResubmissionOptions.defaults());
    }
}
