package io.distlock.behavior;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/** Records two builds of distlock. The arguments are the output folder, the variants, and the folders of the old and the new build. */
final class Recorder {

    private Recorder() {}

    public static void main(String[] arguments) throws Exception {
        Path output = Path.of(arguments[0]).toAbsolutePath();
        List<Variant> variants = Variant.parse(arguments[1]);
        Path oldBuild = Path.of(arguments[2]);
        Path newBuild = Path.of(arguments[3]);
        var unused = FileSystemUtils.deleteRecursively(output);
        for (Application application : Application.values()) {
            var compiled =
                    new CompiledApplication(application, oldBuild, output.resolve("classes/" + application.id()));
            compiled.packageWith(oldBuild, output.resolve("old"));
            compiled.packageWith(newBuild, output.resolve("new"));
        }
        try (Broker broker = new Broker()) {
            for (Variant variant : variants) {
                for (Path side : List.of(output.resolve("old"), output.resolve("new"))) {
                    System.out.println("Recording " + variant.recordingIn(side));
                    try (Servers servers = new Servers(variant)) {
                        Files.write(variant.recordingIn(side), new Deployment(variant, side, servers, broker).record());
                    }
                }
            }
        }
    }
}
