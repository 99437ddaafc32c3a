package io.distlock.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Types with their methods, files, packages, modules and threads that the page of the architecture names exist. */
class ArchitecturePageTests {

    private static final Pattern TYPE = Pattern.compile("@?((?:[a-z]+/)*[A-Z]\\w*)(?:\\.([a-z]\\w*))?");
    private static final Pattern FILE = Pattern.compile("[\\w/-]+\\.(java|lua|sql|tla)");
    private static final Pattern PACKAGE = Pattern.compile("io(\\.[a-z]+)+");
    private static final Pattern MODULE = Pattern.compile("[a-z]+(-[a-z]+)+");

    private final List<Path> files = Repository.code();

    @Test
    void namesExist() {
        Page page = Page.read(Repository.ROOT.resolve("docs/contributing/architecture.md"));

        assertThat(page.codes()).filteredOn(name -> !exists(name)).isEmpty();
    }

    private boolean exists(String name) {
        if (FILE.matcher(name).matches()) {
            return hasFile(name);
        }
        if (PACKAGE.matcher(name).matches()) {
            return hasFile(name.replace('.', '/') + "/package-info.java");
        }
        if (MODULE.matcher(name).matches()) {
            return Repository.modules().stream().map(Repository::artifactId).anyMatch(name::equals) || isThread(name);
        }
        Matcher type = TYPE.matcher(name);
        return !type.matches() || hasType(type.group(1) + ".java", type.group(2));
    }

    private boolean isThread(String name) {
        return Repository.sources().stream().anyMatch(source -> source.contains('"' + name + '"'));
    }

    private boolean hasFile(String name) {
        return files.stream().anyMatch(file -> file.endsWith(name));
    }

    private boolean hasType(String file, @Nullable String method) {
        return files.stream()
                .filter(each -> each.endsWith(file))
                .anyMatch(each -> method == null || Repository.read(each).contains(" " + method + "("));
    }
}
