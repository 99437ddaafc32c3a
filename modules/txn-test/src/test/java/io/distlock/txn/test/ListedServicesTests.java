package io.distlock.txn.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.autoconfigure.DistributedTransactionProperties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.ActiveProfiles;

/** The same tests with joined connections, and with a configuration that needs a secret and a database server. */
@Tag("slow")
@SpringBootTest(classes = AutoConfigureTestTransactionsTests.Application.class)
@ActiveProfiles("services")
class ListedServicesTests extends AutoConfigureTestTransactionsTests {

    @Test
    void usesTheLogOfTheApplication(@Autowired DistributedTransactionProperties properties) {
        assertThat(properties.log().type()).isEqualTo("jdbc");
    }
}
