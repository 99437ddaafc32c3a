package io.distlock.txn.test;

import org.springframework.test.context.TestPropertySource;

/** The same tests while H2 has to prepare its branch. */
@TestPropertySource(properties = "distlock.txn.xa.carry-decisions=false")
class PreparedBranchTests extends ListedServicesTests {}
