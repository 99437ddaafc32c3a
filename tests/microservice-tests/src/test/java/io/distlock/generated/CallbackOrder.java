package io.distlock.generated;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The part of the order of callbacks that is the same alone and inside one enclosing transaction: that of the phases of one step, and that of
 * the steps within one phase. Callbacks that wait for the outcome may be overtaken by those of independent or rolled-back transactions.
 */
final class CallbackOrder {

    private final List<Call> alone;

    CallbackOrder(List<String> alone) {
        this.alone = alone.stream().map(Call::parse).toList();
    }

    /** Returns the sequences whose order is fixed. They do not show the outcome, so a rollback has the same ones. */
    List<String> sequencesIn(List<String> callbacks) {
        List<Call> calls = callbacks.stream().map(Call::parse).toList();
        return Stream.concat(sequences(calls, Call::path), sequences(calls, this::phaseOf))
                .toList();
    }

    private String phaseOf(Call call) {
        boolean rollsBackAlone = alone.contains(new Call(call.scope(), call.path(), call.shape(), "rolled back"));
        return String.join(" ", call.scope(), call.shape(), call.moment(), String.valueOf(rollsBackAlone));
    }

    private static Stream<String> sequences(List<Call> calls, Function<Call, String> key) {
        Map<String, List<String>> sequences = new TreeMap<>();
        for (Call call : calls) {
            sequences
                    .computeIfAbsent(key.apply(call), unused -> new ArrayList<>())
                    .add(call.path() + " " + call.moment());
        }
        return sequences.values().stream().map(sequence -> String.join(" < ", sequence));
    }

    private record Call(String scope, String path, String shape, String phase) {

        static Call parse(String entry) {
            String[] words = entry.split(" ", 4);
            return new Call(words[0], words[1], words[2], words[3]);
        }

        String moment() {
            return phase.equals("completed") ? phase : "ended";
        }
    }
}
