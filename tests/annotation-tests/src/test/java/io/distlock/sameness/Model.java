package io.distlock.sameness;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** The mapping of an order, which has lines (entities) and tags (values). Twelve consecutive models have every kind of collection. */
record Model(long number, Lines lines, Fetch linesFetch, Tags tags, Fetch tagsFetch, LineId lineId, Set<Trait> traits) {

    enum Lines {
        INVERSE_BAG,
        INVERSE_SET,
        JOIN_COLUMN_LIST,
        MANY_TO_MANY_SET,
        INVERSE_BAG_WITH_ORDER_BY,
        INVERSE_SORTED_SET,
        JOIN_TABLE_BAG,
        INVERSE_MAP,
        MANY_TO_MANY_LIST,
        JOIN_COLUMN_SET,
        MANY_TO_MANY_MAP;

        boolean isInverse() {
            return name().startsWith("INVERSE");
        }

        boolean hasJoinTable() {
            return !isInverse() && !name().startsWith("JOIN_COLUMN");
        }

        boolean isOrdered() {
            return name().matches(".*(LIST|ORDER_BY|SORTED_SET)");
        }
    }

    enum Tags {
        SET,
        BAG,
        LIST,
        SORTED_SET,
        MAP,
        EMBEDDABLES;

        boolean isOrdered() {
            return this == LIST || this == SORTED_SET;
        }
    }

    enum Fetch {
        LAZY,
        SUBSELECT,
        EAGER,
        BATCH
    }

    enum LineId {
        IDENTITY,
        ASSIGNED,
        ABSTRACT_AUDITABLE
    }

    enum Trait {
        VERSION,
        AUDITING,
        DYNAMIC_UPDATE,
        /** The embeddable refers to its owner. */
        PARENT,
        /** The database rounds a price, pads a code and reformats JSON text. */
        ROUNDING,
        COLUMN_DEFAULT,
        SINGLE_TABLE,
        JOINED,
        EAGER_OWNER
    }

    static Model of(long number) {
        SplittableRandom random = new SplittableRandom(number);
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        for (Trait trait : Trait.values()) {
            if (random.nextInt(trait == Trait.ROUNDING ? 2 : 3) == 0) {
                traits.add(trait);
            }
        }
        if (traits.contains(Trait.SINGLE_TABLE)) {
            traits.remove(Trait.JOINED);
        }
        return new Model(
                number,
                Lines.values()[(int) (number % Lines.values().length)],
                Fetch.values()[(int) (number % Fetch.values().length)],
                Tags.values()[(int) (number % Tags.values().length)],
                Fetch.values()[random.nextInt(Fetch.values().length)],
                LineId.values()[random.nextInt(LineId.values().length)],
                traits);
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    boolean hasSubclass() {
        return has(Trait.SINGLE_TABLE) || has(Trait.JOINED);
    }

    /** Appends the model's number to the names of entities and tables, which the text marks with {@code #}. */
    String named(String text) {
        return text.replace("#", Long.toString(number));
    }

    /** Each table precedes those that refer to it. */
    List<String> tables() {
        List<String> tables = new ArrayList<>(List.of("orders#", "line#", "tag#", "journal#"));
        if (has(Trait.JOINED)) {
            tables.add("rush#");
        }
        if (lines.hasJoinTable()) {
            tables.add("link#");
        }
        return tables.stream().map(this::named).toList();
    }
}
