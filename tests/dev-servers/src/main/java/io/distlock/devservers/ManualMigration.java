package io.distlock.devservers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;

/** Runs the commands with which a page of the manual creates distlock's migration. They require {@code sh} and {@code unzip}. */
public final class ManualMigration {

    private static final Pattern COMMANDS = Pattern.compile("(?s)```sh\n(jar=~/(\\S+).*?)```");

    private ManualMigration() {}

    /**
     * Returns the migration's file, for the kind of database that {@link DatabaseServer} starts.
     *
     * @param page a path below {@code docs}
     * @param member a class of the jar that the commands read
     * @param home an empty folder, which replaces the user's home directory
     */
    public static Path create(String page, Class<?> member, Path home)
            throws IOException, URISyntaxException, InterruptedException {
        MatchResult snippet = COMMANDS.matcher(Files.readString(Path.of("../../docs", page)))
                .results()
                .findFirst()
                .orElseThrow();
        Files.createDirectories(home.resolve(snippet.group(2)).getParent());
        copyJar(member, home.resolve(snippet.group(2)));
        Path migrations = Files.createDirectory(home.resolve("migrations"));
        String commands = snippet.group(1).replace("postgresql", DatabaseServer.isPostgres() ? "postgresql" : "mysql");
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", commands)
                .directory(migrations.toFile())
                .redirectErrorStream(true);
        shell.environment().put("HOME", home.toString());

        Process process = shell.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0 || !output.isEmpty()) {
            throw new IOException("The commands of " + page + " failed: " + output);
        }
        return migrations.resolve("V2__distlock.sql");
    }

    private static void copyJar(Class<?> member, Path jar) throws IOException, URISyntaxException {
        Path built = Path.of(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (!Files.isDirectory(built)) {
            Files.copy(built, jar);
            return;
        }
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        if (tool.run(System.out, System.err, "cf", jar.toString(), "-C", built.toString(), ".") != 0) {
            throw new IOException("Cannot create " + jar);
        }
    }
}
