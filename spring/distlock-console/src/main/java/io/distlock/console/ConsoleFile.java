package io.distlock.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.springframework.util.MimeType;

/** The files of the page; nothing else in the jar can be asked for. */
enum ConsoleFile {
    PAGE("console.html", "text/html"),
    SCRIPT("console.js", "text/javascript"),
    API("api.js", "text/javascript"),
    TEXT("text.js", "text/javascript"),
    ELEMENTS("elements.js", "text/javascript"),
    PAGE_SCRIPT("page.js", "text/javascript"),
    ACTIONS("actions.js", "text/javascript"),
    LOCKS("locks.js", "text/javascript"),
    TRANSACTIONS("transactions.js", "text/javascript"),
    LEADERS("leaders.js", "text/javascript"),
    CONSENSUS("consensus.js", "text/javascript"),
    STYLE("console.css", "text/css"),
    ICON("console.svg", "image/svg+xml");

    private final String fileName;
    private final MimeType type;

    ConsoleFile(String fileName, String type) {
        this.fileName = fileName;
        this.type = new MimeType(MimeType.valueOf(type), StandardCharsets.UTF_8);
    }

    /** What the page brings with it, by the name under which it asks for that. */
    static Optional<ConsoleFile> part(String fileName) {
        return Arrays.stream(values())
                .filter(file -> file != PAGE && file.fileName.equals(fileName))
                .findFirst();
    }

    String text() {
        try (InputStream file = ConsoleFile.class.getResourceAsStream(fileName)) {
            if (file == null) {
                throw new IllegalStateException("The jar of the console lacks " + fileName);
            }
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    MimeType type() {
        return type;
    }
}
