package io.distlock.microservices.pairs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One cell of the manual's table of combinations.
 *
 * @param problem the anchor of the problem that it links to
 */
record Cell(Mode mode, Outer outer, Inner inner, Effect effect, Optional<String> problem) {

    private static final Path PAGE = Path.of("../../docs/reference/combinations.md");
    private static final Pattern TEXT = Pattern.compile("\\[?(\\w+)(?:]\\(problems\\.md#(.+)\\))?");

    /** Named after the headings of the page, as the outer and inner features are after its rows and columns. */
    enum Mode {
        JOINED_CONNECTIONS,
        JTA,
        NO_LIST_OF_SERVICES
    }

    enum Outer {
        INITIATOR,
        CALLED_HANDLER,
        TRY,
        TRY_WITH_INTENT,
        CONFIRM,
        CANCEL,
        AFTER_COMMIT_LISTENER,
        LISTENER_IN_A_CALLED_SERVICE,
        IDEMPOTENT_METHOD,
        OPTIMISTIC_LOCK;

        boolean isListener() {
            return this == AFTER_COMMIT_LISTENER || this == LISTENER_IN_A_CALLED_SERVICE;
        }

        boolean isPhaseTwo() {
            return this == CONFIRM || this == CANCEL;
        }
    }

    enum Inner {
        SQL,
        REQUIRES_NEW,
        CALL,
        TRY,
        MESSAGE,
        LOCK,
        IDEMPOTENT
    }

    enum Effect {
        JOINS,
        LOCAL,
        INDEPENDENT,
        FAILS
    }

    /** The first table applies to all modes, and the others replace some of its cells. */
    static Collection<Cell> all() throws IOException {
        Map<List<?>, Cell> cells = new LinkedHashMap<>();
        List<Mode> modes = List.of();
        List<String> columns = List.of();
        for (String line : Files.readAllLines(PAGE)) {
            List<String> row =
                    Stream.of(line.split("\\|", -1)).map(String::strip).toList();
            if (line.startsWith("## With ")) {
                Mode named = Mode.valueOf(constant(line.substring("## With ".length())));
                modes = cells.isEmpty() ? List.of(Mode.values()) : List.of(named);
            } else if (line.startsWith("| Inside")) {
                columns = row;
            } else if (line.startsWith("| ")) {
                for (Mode mode : modes) {
                    of(mode, columns, row).forEach(cell -> cells.put(List.of(mode, cell.outer, cell.inner), cell));
                }
            }
        }
        return cells.values();
    }

    private static List<Cell> of(Mode mode, List<String> columns, List<String> row) {
        List<Cell> cells = new ArrayList<>();
        for (int i = 2; i < row.size(); i++) {
            Matcher text = TEXT.matcher(row.get(i));
            if (text.matches()) {
                cells.add(new Cell(
                        mode,
                        Outer.valueOf(constant(row.get(1))),
                        Inner.valueOf(constant(columns.get(i))),
                        Effect.valueOf(constant(text.group(1))),
                        Optional.ofNullable(text.group(2))));
            }
        }
        return cells;
    }

    private static String constant(String label) {
        return label.replaceAll("[`@]", "").replaceAll("[ -]", "_").toUpperCase(Locale.ROOT);
    }

    @Override
    public String toString() {
        return "%s: %s in %s".formatted(mode, inner, outer);
    }
}
