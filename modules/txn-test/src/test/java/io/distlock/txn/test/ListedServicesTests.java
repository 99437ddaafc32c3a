package io.distlock.txn.test;

import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.ActiveProfiles;

/** The same tests with joined connections, and with a configuration that needs a secret and a database server. */
@SpringBootTest(classes = AutoConfigureTestTransactionsTests.Application.class)
@ActiveProfiles("services")
class ListedServicesTests extends AutoConfigureTestTransactionsTests {}
