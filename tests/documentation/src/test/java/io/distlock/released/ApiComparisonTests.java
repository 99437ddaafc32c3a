package io.distlock.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plants one change at a time in a small library with a manual and a sample. */
class ApiComparisonTests {

    private static final String LIBRARY =
            """
            package io.distlock.shop;

            public class Shop implements java.io.Serializable {
                public static final Object OPEN = null;
                public Shop(String name) {}
                public Shop(String name, int size) {}
                public java.util.Optional<Receipt> buy(String item) { return null; }
                public void sell() {}
                public void audit() {}
                public static class Receipt { public int total() { return 0; } }
                public static class Cellar { public void buy() {} }
                public interface Customer { default void greet() {} }
                public interface Clerk {}
                public interface Till {}
                public @interface Sale { int percent() default 10; }
            }
            """;

    private static final String PAGE =
            """
            Call `Shop.sell` while it is `OPEN`, and `greet` each `Customer` at the `Till`. A `@Sale` needs no audit.

            ```java
            class Temp implements Shop.Clerk {}
            ```
            """;

    private static final String SAMPLE =
            """
            class Sample { int sum = new Shop(String.join(", ", "tea", "jam")).buy("tea").get().total(); }
            """;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            public void sell() {}           |                       | Shop.sell(): method removed
            public void sell()              | void sell()           | Shop.sell(): method removed
            buy(String item)                | buy(Object item)      | Shop.buy(String): method removed
            int total()                     | int sum()             | Shop.Receipt.total(): method removed
            Object OPEN                     | Object CLOSED         | Shop.OPEN: field removed
            public Shop(String name) {}     |                       | Shop(String): constructor removed
            public interface Till {}        |                       | Shop.Till: class removed
            implements java.io.Serializable |                       | Shop: no longer extends Serializable
            default void greet() {}         | void greet();         | Shop.Customer.greet(): method now abstract
            Clerk {}                        | Clerk { void nap(); } | Shop.Clerk.nap(): method added to interface
            default 10                      | default 20            | Shop.Sale.percent(): default is no longer 10
            default 10;                     | default 10; int id(); | Shop.Sale.id(): method abstract added to class
            """)
    void changeOfWhatTheDocsShowIsABreak(String text, String replacement, String line) throws IOException {
        assertThat(breaksAfter(text, replacement)).containsExactly(line);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            public void audit() {}                |
            public Shop(String name, int size) {} |
            public void buy() {}                  |
            Till {}                               | Till { void count(); }
            default 10;                           | default 10; int days() default 1;
            """)
    void otherChangeIsFree(String text, String replacement) throws IOException {
        assertThat(breaksAfter(text, replacement)).isEmpty();
    }

    private List<String> breaksAfter(String text, String replacement) throws IOException {
        assertThat(LIBRARY).containsOnlyOnce(text);
        SourceTree released = compile("released", LIBRARY);
        write(released.root().resolve("README.md"), "");
        write(released.root().resolve("docs/locks/guide.md"), PAGE);
        write(released.root().resolve("docs/contributing/changes.md"), "`audit` visits the `Cellar`.");
        write(released.root().resolve("samples/Sample.java"), SAMPLE);
        SourceTree today = compile("today", LIBRARY.replace(text, replacement == null ? "" : replacement));
        return new ApiComparison(released, today, folder).breaks();
    }

    private SourceTree compile(String version, String source) throws IOException {
        Path module = folder.resolve(version).resolve("shop");
        Path sources = module.resolve("src/main/java/io/distlock/shop");
        write(sources.resolve("package-info.java"), "/** <p>API: every public type. */\npackage io.distlock.shop;\n");
        write(sources.resolve("Shop.java"), source);
        int exit = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(
                        System.out,
                        System.err,
                        "-proc:none",
                        "-d",
                        module.resolve("target/classes").toString(),
                        sources.resolve("Shop.java").toString());
        assertThat(exit).isZero();
        return new SourceTree(folder.resolve(version));
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
