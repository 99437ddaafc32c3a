package io.distlock.samples.tour;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.http.HttpStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.web.server.ResponseStatusException;

/** Tests the answers to an order whose Redis fails after the withdrawals. */
@ExtendWith(OutputCaptureExtension.class)
class TourControllerTests {

    private final Order order = new Order("alice", "book", 1);
    private final QueryTimeoutException outage = new QueryTimeoutException("Redis command timed out");
    private final OrderService orders = mock();
    private final Ledger ledger = mock();
    private final TourController controller = new TourController(mock(), orders, ledger, ledger);

    @BeforeEach
    void failReads() {
        when(ledger.balance(order.item())).thenThrow(outage);
    }

    @Test
    void orderThatRolledBackInvitesARetry(CapturedOutput log) {
        doThrow(new UnexpectedRollbackException("No vote")).when(orders).place(order);

        assertThatExceptionOfType(ResponseStatusException.class)
                .isThrownBy(() -> controller.place(order))
                .extracting(ResponseStatusException::getStatusCode)
                .isEqualTo(HttpStatus.SERVICE_UNAVAILABLE);
        assertThat(log).contains(outage.getMessage());
    }

    @Test
    void orderThatCommittedInvitesNoRetry() {
        assertThatThrownBy(() -> controller.place(order)).isSameAs(outage);
    }
}
