package io.distlock.sameness;

import io.distlock.sameness.Node.Argument;
import io.distlock.sameness.Node.Block;
import io.distlock.sameness.Node.Locked;
import io.distlock.sameness.Node.Step;
import io.distlock.sameness.Node.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** Derives flows from a flow: those with locks, and smaller ones. */
final class Variants {

    private Variants() {}

    /** Returns a flow for each position at which a lock can start, and flows with a lock around each statement. */
    static List<Flow> withLocks(Flow flow, Form form, SplittableRandom random) {
        List<List<Node>> bodies = withOneLock(flow.body(), false, form, random);
        bodies.add(withAllLocks(flow.body(), form, false, random));
        if (form != Form.REQUIRES_NEW_ANNOTATION) {
            bodies.add(withAllLocks(flow.body(), form, true, random));
        }
        return bodies.stream().map(flow::with).toList();
    }

    /** Removes statements, blocks and arguments for as long as the flow still fails. */
    static Flow shrink(Flow flow, Predicate<Flow> fails) {
        return smaller(flow.body(), flow.isInView()).stream()
                .map(flow::with)
                .filter(fails)
                .findFirst()
                .map(smaller -> shrink(smaller, fails))
                .orElse(flow);
    }

    private static List<List<Node>> withOneLock(
            List<Node> body, boolean isInTransaction, Form form, SplittableRandom random) {
        List<List<Node>> bodies = new ArrayList<>();
        for (int from = 0; from < body.size(); from++) {
            if (isInTransaction && form == Form.REQUIRES_NEW_ANNOTATION) {
                // The flow's own statements could wait for the row locks of the suspended transaction.
                Locked lock = lock(form, body.subList(from, from + 1), random);
                bodies.add(replace(body, from, from, List.of(lock.with(List.of(new Step(Action.WRITE_JOURNAL, 1))))));
            } else {
                int to = random.nextInt(6) == 0 ? from : from + 1 + random.nextInt(body.size() - from);
                bodies.add(replace(body, from, to, List.of(lock(form, body.subList(from, to), random))));
            }
            if (body.get(from) instanceof Transaction transaction) {
                for (List<Node> inner : withOneLock(transaction.body(), true, form, random)) {
                    bodies.add(replace(body, from, from + 1, List.of(transaction.with(inner))));
                }
            }
        }
        return bodies;
    }

    private static List<Node> withAllLocks(List<Node> body, Form form, boolean nests, SplittableRandom random) {
        List<Node> locks = new ArrayList<>();
        for (Node node : body) {
            Node inner = nests && node instanceof Block block
                    ? block.with(withAllLocks(block.body(), form, true, random))
                    : node;
            locks.add(lock(form, List.of(inner), random));
        }
        return locks;
    }

    private static Locked lock(Form form, List<Node> body, SplittableRandom random) {
        Argument argument = List.of(Argument.values()).get(random.nextInt(Argument.values().length));
        return new Locked(form, form.isHandle() ? Argument.NOTHING : argument, firstOrder(body), body);
    }

    private static int firstOrder(List<Node> body) {
        if (body.isEmpty()) {
            return Flow.ORDINARY;
        }
        return body.get(0) instanceof Block block ? firstOrder(block.body()) : ((Step) body.get(0)).order();
    }

    private static List<List<Node>> smaller(List<Node> body, boolean isInView) {
        List<List<Node>> bodies = new ArrayList<>();
        for (int i = body.size() - 1; i >= 0; i--) {
            bodies.add(replace(body, i, i + 1, List.of()));
            if (body.get(i) instanceof Block block) {
                if (isInView || block instanceof Locked) {
                    bodies.add(replace(body, i, i + 1, block.body()));
                }
                for (List<Node> inner : smaller(block.body(), isInView)) {
                    bodies.add(replace(body, i, i + 1, List.of(block.with(inner))));
                }
            }
            if (body.get(i) instanceof Locked lock && lock.argument() != Argument.NOTHING) {
                Node without = new Locked(lock.form(), Argument.NOTHING, lock.order(), lock.body());
                bodies.add(replace(body, i, i + 1, List.of(without)));
            }
        }
        return bodies;
    }

    private static List<Node> replace(List<Node> body, int from, int to, List<Node> replacement) {
        List<Node> result = new ArrayList<>(body.subList(0, from));
        result.addAll(replacement);
        result.addAll(body.subList(to, body.size()));
        return result;
    }
}
