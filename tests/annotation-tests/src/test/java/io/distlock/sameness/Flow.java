package io.distlock.sameness;

import static io.distlock.sameness.Action.ADD_LINE;
import static io.distlock.sameness.Action.ADD_SAVED_LINE;
import static io.distlock.sameness.Action.ADD_TAG;
import static io.distlock.sameness.Action.BULK_UPDATE;
import static io.distlock.sameness.Action.BULK_UPDATE_LINES;
import static io.distlock.sameness.Action.CHANGE_ROUNDED;
import static io.distlock.sameness.Action.COMPUTE_SCORE;
import static io.distlock.sameness.Action.COUNT_VIEW;
import static io.distlock.sameness.Action.CREATE;
import static io.distlock.sameness.Action.FETCH_ONE_TAG;
import static io.distlock.sameness.Action.FETCH_OPEN_LINES;
import static io.distlock.sameness.Action.FIND;
import static io.distlock.sameness.Action.FIND_FOR_UPDATE;
import static io.distlock.sameness.Action.QUERY_ALL;
import static io.distlock.sameness.Action.QUERY_LINES;
import static io.distlock.sameness.Action.QUERY_REPORT;
import static io.distlock.sameness.Action.RAISE_AMOUNT;
import static io.distlock.sameness.Action.RENDER;
import static io.distlock.sameness.Action.SAVE_LINE;
import static io.distlock.sameness.Action.SHIP_LINES;
import static io.distlock.sameness.Action.SHOW_LINES;
import static io.distlock.sameness.Action.SHOW_TAGS;
import static io.distlock.sameness.Action.SUM_LINES;

import io.distlock.sameness.Node.Step;
import io.distlock.sameness.Node.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The code of one request. Without open-in-view, it is one transaction. */
record Flow(Model model, boolean isInView, List<Node> body) {

    /** The stored orders have 3, 0, 1 and 40 lines, and as many tags. */
    static final int ORDINARY = 1;

    static final int EMPTY = 2;
    static final int SMALL = 3;
    static final int LARGE = 4;

    /** The order that exists only once the request has created it. */
    static final int NEW = 5;

    private static final int FLOWS_PER_MODEL = 4;

    /** Sequences that independent random steps would rarely form. */
    private static final List<List<Step>> THEMES = List.of(
            steps(ORDINARY, SHOW_LINES, SAVE_LINE, ADD_SAVED_LINE, SUM_LINES),
            steps(ORDINARY, FETCH_OPEN_LINES, SHIP_LINES),
            List.of(new Step(CREATE, NEW), new Step(QUERY_LINES, LARGE), new Step(COUNT_VIEW, NEW)),
            steps(ORDINARY, FIND, BULK_UPDATE, RAISE_AMOUNT),
            steps(EMPTY, QUERY_ALL, SHOW_LINES, SHOW_TAGS, ADD_LINE),
            steps(SMALL, COMPUTE_SCORE, QUERY_REPORT, COUNT_VIEW),
            steps(ORDINARY, FETCH_ONE_TAG, FIND, ADD_TAG),
            steps(LARGE, SHOW_LINES, FIND_FOR_UPDATE, ADD_LINE),
            steps(ORDINARY, SHOW_LINES, BULK_UPDATE_LINES, FIND, SHIP_LINES),
            steps(SMALL, CHANGE_ROUNDED, FIND, CHANGE_ROUNDED),
            steps(NEW, CREATE, ADD_LINE, FIND, ADD_TAG),
            steps(SMALL, FIND, BULK_UPDATE, FIND, COUNT_VIEW),
            List.of());

    static Flow of(long seed) {
        SplittableRandom random = new SplittableRandom(~seed);
        List<Step> steps = new ArrayList<>(THEMES.get((int) (seed % THEMES.size())));
        int subject = steps.isEmpty() ? ORDINARY : steps.get(0).order();
        for (int left = steps.isEmpty() ? 7 : 1 + random.nextInt(4); left > 0; left--) {
            Action action = List.of(Action.values()).get(random.nextInt(Action.values().length));
            int order = random.nextInt(3) > 0 ? subject : 1 + random.nextInt(LARGE);
            steps.add(random.nextInt(steps.size() + 1), new Step(action, action == CREATE ? NEW : order));
        }
        steps.add(new Step(RENDER, subject));
        Model model = Model.of(seed / FLOWS_PER_MODEL);
        return random.nextInt(4) == 0
                ? new Flow(model, false, List.of(new Transaction(List.copyOf(steps))))
                : new Flow(model, true, withTransactions(steps, random));
    }

    boolean has(Action action) {
        return body.stream()
                .flatMap(
                        node -> node instanceof Transaction transaction ? transaction.body().stream() : Stream.of(node))
                .anyMatch(node -> node instanceof Step step && step.action() == action);
    }

    Flow with(List<Node> body) {
        return new Flow(model, isInView, body);
    }

    @Override
    public String toString() {
        return model + "\n" + (isInView ? "open-in-view " : "request ") + Node.print(body);
    }

    private static List<Step> steps(int order, Action... actions) {
        return Stream.of(actions).map(action -> new Step(action, order)).toList();
    }

    private static List<Node> withTransactions(List<Step> steps, SplittableRandom random) {
        List<Node> body = new ArrayList<>();
        int from = 0;
        while (from < steps.size()) {
            int to = Math.min(steps.size(), from + 1 + random.nextInt(3));
            if (random.nextInt(5) < (from == 0 ? 2 : 4)) {
                body.add(new Transaction(List.copyOf(steps.subList(from, to))));
            } else {
                body.addAll(steps.subList(from, to));
            }
            from = to;
        }
        return body;
    }
}
