package io.distlock.txn.test;

import org.junit.jupiter.api.Tag;
import org.springframework.test.context.TestPropertySource;

/** The same tests while H2 has to prepare its branch. */
@Tag("slow")
@TestPropertySource(properties = "distlock.txn.xa.carry-decisions=false")
class PreparedBranchTests extends ListedServicesTests {}
