package io.distlock.sameness;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.JdbcTemplate;

/** The tables of a model, which are read and reset without Hibernate. */
record Tables(Model model, JdbcTemplate jdbc) {

    /** Keeps a copy of the present rows for {@link #reset}. */
    void save() {
        for (String table : model.tables()) {
            jdbc.execute("DROP TABLE IF EXISTS saved_" + table);
            jdbc.execute("CREATE TABLE saved_%1$s AS SELECT * FROM %1$s".formatted(table));
        }
    }

    void reset() {
        List<String> statements = new ArrayList<>();
        for (String table : model.tables()) {
            statements.add(0, "DELETE FROM " + table);
            statements.add("INSERT INTO %1$s SELECT * FROM saved_%1$s".formatted(table));
        }
        jdbc.batchUpdate(statements.toArray(String[]::new));
    }

    /** Replaces the IDs of lines by their labels, because generated IDs differ between runs. */
    List<String> rows() {
        List<String> rows = new ArrayList<>();
        Map<Object, Object> labels = new HashMap<>();
        for (String table : model.tables()) {
            for (Map<String, Object> row : jdbc.queryForList("SELECT * FROM " + table)) {
                if (table.startsWith("line")) {
                    labels.put(row.remove("id"), row.get("label"));
                }
                if (row.containsKey("line_id")) {
                    row.put("line_id", labels.get(row.get("line_id")));
                }
                rows.add(table + " " + row);
            }
        }
        rows.sort(null);
        return rows;
    }
}
