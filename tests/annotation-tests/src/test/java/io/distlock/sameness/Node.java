package io.distlock.sameness;

import java.util.List;
import java.util.stream.Collectors;

/** A statement of a {@link Flow}. */
sealed interface Node {

    record Step(Action action, int order) implements Node {
        @Override
        public String toString() {
            return action + " " + order;
        }
    }

    /** A statement that contains others. */
    sealed interface Block extends Node {
        List<Node> body();

        Block with(List<Node> body);
    }

    record Transaction(List<Node> body) implements Block {
        @Override
        public Block with(List<Node> body) {
            return new Transaction(body);
        }

        @Override
        public String toString() {
            return "transaction " + print(body);
        }
    }

    /**
     * A body under a lock.
     *
     * @param order the order that {@link Argument#ORDER} and {@link Argument#COMMAND} pass, if the request has it
     */
    record Locked(Form form, Argument argument, int order, List<Node> body) implements Block {
        @Override
        public Block with(List<Node> body) {
            return new Locked(form, argument, order, body);
        }

        @Override
        public String toString() {
            String passed = argument == Argument.ORDER || argument == Argument.COMMAND ? " " + order : "";
            return "lock " + form + (form.isHandle() ? "" : "(" + argument + passed + ")") + " " + print(body);
        }
    }

    enum Argument {
        NOTHING,
        ORDER,
        /** The order, in a field of an ordinary class. */
        COMMAND,
        /** A list of all that earlier actions have returned. */
        EVERYTHING
    }

    static String print(List<Node> body) {
        return body.stream().map(node -> node.toString().indent(2)).collect(Collectors.joining("", "{\n", "}"));
    }
}
