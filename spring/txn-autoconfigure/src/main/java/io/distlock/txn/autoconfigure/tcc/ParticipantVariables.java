package io.distlock.txn.autoconfigure.tcc;

import io.distlock.spring.settings.SectionVariables;

/** Settings of single participants in environment variables. */
final class ParticipantVariables extends SectionVariables {

    ParticipantVariables() {
        super("distlock.txn.tcc.participants", TccProperties.Participant.class);
    }
}
