package io.distlock.neighbours.differential;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Ordinary Spring code. The names of rows and callbacks that belong to no enclosing transaction start with {@code independent}.
 *
 * @param inDistributed derives the outcome inside a distributed transaction that commits from the outcome without distlock
 */
record Case(String name, Consumer<Work> code, UnaryOperator<Outcome> inDistributed) {

    static Case of(String name, Consumer<Work> code) {
        return new Case(name, code, UnaryOperator.identity());
    }

    /** Declares a designed difference. */
    Case differs(UnaryOperator<Outcome> difference) {
        return new Case(name, code, difference);
    }
}
