package io.distlock.sameness;

import io.distlock.sameness.Model.Fetch;
import io.distlock.sameness.Model.LineId;
import io.distlock.sameness.Model.Trait;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/** Writes and compiles the entity classes of models. They are nested in one class, {@link #OUTER}. */
final class Entities {

    static final String OUTER = "shop.Models";

    private static final String FILE =
            """
            package shop;

            import jakarta.persistence.*;
            import java.time.Instant;
            import java.util.*;
            import org.hibernate.annotations.BatchSize;
            import org.hibernate.annotations.DynamicUpdate;
            import org.hibernate.annotations.Fetch;
            import org.hibernate.annotations.FetchMode;
            import org.hibernate.annotations.JdbcTypeCode;
            import org.hibernate.annotations.Parent;
            import org.hibernate.annotations.SortNatural;
            import org.hibernate.type.SqlTypes;
            import org.springframework.data.annotation.CreatedDate;
            import org.springframework.data.annotation.LastModifiedDate;
            import org.springframework.data.jpa.domain.AbstractAuditable;
            import org.springframework.data.jpa.domain.support.AuditingEntityListener;

            public class Models {
                @Entity(name = "Clerk") @Table(name = "clerk") public static class Clerk { @Id int id = 1; }
                @Entity(name = "Report") @Table(name = "report") public static class Report { @Id int id; long total; }
                @Embeddable public static class Tag { String text; int weight = 1; }
                public static class Flags implements AttributeConverter<List<String>, String> {
                    public String convertToDatabaseColumn(List<String> flags) { return String.join(",", flags); }
                    public List<String> convertToEntityAttribute(String text) { return new ArrayList<>(List.of(text.split(","))); }
                }
            %s}
            """;

    private static final String SHARED_FIELDS = "String label; int amount = 100; @Column(updatable = false) int score;";

    private Entities() {}

    static URLClassLoader compile(List<Model> models, Path folder) throws IOException {
        String source = FILE.formatted(models.stream().map(Entities::source).collect(Collectors.joining()));
        Path file = Files.writeString(folder.resolve("Models.java"), source);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        String[] arguments = {"-proc:none", "-cp", libraries(), "-d", folder.toString(), file.toString()};
        if (ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments) != 0) {
            throw new IllegalStateException(errors.toString(StandardCharsets.UTF_8));
        }
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, Entities.class.getClassLoader());
    }

    /** The compiler would open every jar of the whole class path. */
    private static String libraries() {
        String separator = System.getProperty("path.separator");
        return Arrays.stream(System.getProperty("java.class.path").split(separator, -1))
                .filter(jar ->
                        jar.matches(".*(jakarta\\.persistence|hibernate-core|spring-(data|core|beans)|jspecify).*"))
                .collect(Collectors.joining(separator));
    }

    private static String source(Model model) {
        List<String> text = new ArrayList<>();
        text.addAll(order(model));
        text.addAll(line(model));
        text.add(
                "@Entity(name = \"Journal#\") @Table(name = \"journal#\") public static class Journal# { @Id int id; }");
        text.add("@Embeddable public static class Address# { String city = \"Oslo\"; int floor;");
        if (model.has(Trait.PARENT)) {
            text.add("@Parent Order# owner; public Order# getOwner() { return owner; }");
            text.add("public void setOwner(Order# owner) { this.owner = owner; }");
        }
        text.add("}");
        if (model.hasSubclass()) {
            text.add("@Entity(name = \"Rush#\")" + (model.has(Trait.JOINED) ? " @Table(name = \"rush#\")" : ""));
            text.add("public static class Rush# extends Order# { Integer hours = 24; }");
        }
        return model.named(String.join("\n", text)) + "\n";
    }

    private static List<String> order(Model model) {
        List<String> text = new ArrayList<>(List.of("@Entity(name = \"Order#\") @Table(name = \"orders#\")"));
        if (model.hasSubclass()) {
            text.add("@Inheritance(strategy = InheritanceType.%s)"
                    .formatted(model.has(Trait.JOINED) ? Trait.JOINED : Trait.SINGLE_TABLE));
        }
        if (model.has(Trait.DYNAMIC_UPDATE)) {
            text.add("@DynamicUpdate");
        }
        if (model.has(Trait.AUDITING)) {
            text.add("@EntityListeners(AuditingEntityListener.class)");
        }
        text.add("public static class Order# { @Id int id; int views; Address# address = new Address#();");
        text.add(SHARED_FIELDS);
        text.add("@Convert(converter = Flags.class) List<String> flags = new ArrayList<>(List.of(\"new\"));");
        if (model.has(Trait.VERSION)) {
            text.add("@Version Integer version;");
        }
        if (model.has(Trait.AUDITING)) {
            text.add("@CreatedDate Instant created; @LastModifiedDate Instant modified;");
        }
        if (model.has(Trait.ROUNDING)) {
            text.add("@Column(columnDefinition = \"decimal(10,2)\") double price = 19.99 * 0.85;");
            text.add("@Column(columnDefinition = \"char(10)\") String code = \"x\";");
            text.add("@JdbcTypeCode(SqlTypes.JSON) String details = \"{\\\"size\\\":1}\";");
        }
        if (model.has(Trait.COLUMN_DEFAULT)) {
            text.add("@Column(insertable = false, columnDefinition = \"int default 7\") Integer tier;");
        }
        text.addAll(List.of(lines(model), tags(model), "}"));
        return text;
    }

    private static List<String> line(Model model) {
        List<String> text = new ArrayList<>(List.of("@Entity(name = \"Line#\") @Table(name = \"line#\")"));
        if (model.lineId() == LineId.ABSTRACT_AUDITABLE) {
            text.add("@EntityListeners(AuditingEntityListener.class)");
        }
        text.add(
                switch (model.lineId()) {
                    case IDENTITY ->
                        "public static class Line# implements Comparable<Line#> {"
                                + " @Id @GeneratedValue(strategy = GenerationType.IDENTITY) Long id;";
                    case ASSIGNED -> "public static class Line# implements Comparable<Line#> { @Id Long id;";
                    case ABSTRACT_AUDITABLE ->
                        "public static class Line# extends AbstractAuditable<Clerk, Long> implements Comparable<Line#> {"
                                + " public int hashCode() { return 1; }"; // the inherited one changes with the ID
                });
        text.add(SHARED_FIELDS + " String state = \"open\"; public String getLabel() { return label; }");
        text.add("public int compareTo(Line# other) { return label.compareTo(other.getLabel()); }");
        if (model.lines().isInverse()) {
            text.add("@ManyToOne(fetch = FetchType.%s) @JoinColumn(name = \"order_id\") Order# owner;"
                    .formatted(model.has(Trait.EAGER_OWNER) ? "EAGER" : "LAZY"));
        }
        text.add("}");
        return text;
    }

    private static String lines(Model model) {
        String options = "cascade = CascadeType.ALL, " + fetchType(model.linesFetch());
        String inverse = "@OneToMany(mappedBy = \"owner\", orphanRemoval = true, " + options + ") ";
        String column = "@OneToMany(orphanRemoval = true, " + options + ") @JoinColumn(name = \"order_id\") ";
        String table = "@JoinTable(name = \"link#\", inverseJoinColumns = @JoinColumn(name = \"line_id\")) ";
        String manyToMany = "@ManyToMany(" + options + ") " + table;
        String list = "List<Line#> lines = new ArrayList<>();";
        String set = "Set<Line#> lines = new LinkedHashSet<>();";
        String map = "@MapKey(name = \"label\") Map<String, Line#> lines = new LinkedHashMap<>();";
        return fetchMode(model.linesFetch())
                + switch (model.lines()) {
                    case INVERSE_BAG -> inverse + list;
                    case INVERSE_BAG_WITH_ORDER_BY -> inverse + "@OrderBy(\"label desc\") " + list;
                    case INVERSE_SET -> inverse + set;
                    case INVERSE_SORTED_SET -> inverse + "@SortNatural SortedSet<Line#> lines = new TreeSet<>();";
                    case INVERSE_MAP -> inverse + map;
                    case JOIN_COLUMN_LIST -> column + "@OrderColumn " + list;
                    case JOIN_COLUMN_SET -> column + set;
                    case JOIN_TABLE_BAG -> "@OneToMany(" + options + ") " + table + list;
                    case MANY_TO_MANY_SET -> manyToMany + set;
                    case MANY_TO_MANY_LIST -> manyToMany + "@OrderColumn " + list;
                    case MANY_TO_MANY_MAP -> manyToMany + map;
                };
    }

    private static String tags(Model model) {
        return fetchMode(model.tagsFetch())
                + "@ElementCollection(" + fetchType(model.tagsFetch()) + ") @CollectionTable(name = \"tag#\") "
                + switch (model.tags()) {
                    case SET -> "Set<String> tags = new HashSet<>();";
                    case BAG -> "List<String> tags = new ArrayList<>();";
                    case LIST -> "@OrderColumn List<String> tags = new ArrayList<>();";
                    case SORTED_SET -> "@SortNatural SortedSet<String> tags = new TreeSet<>();";
                    case MAP -> "Map<String, String> tags = new HashMap<>();";
                    case EMBEDDABLES -> "List<Tag> tags = new ArrayList<>();";
                };
    }

    private static String fetchType(Fetch fetch) {
        return "fetch = FetchType." + (fetch == Fetch.EAGER ? "EAGER" : "LAZY");
    }

    private static String fetchMode(Fetch fetch) {
        return switch (fetch) {
            case SUBSELECT -> "@Fetch(FetchMode.SUBSELECT) ";
            case BATCH -> "@BatchSize(size = 8) ";
            case LAZY, EAGER -> "";
        };
    }
}
