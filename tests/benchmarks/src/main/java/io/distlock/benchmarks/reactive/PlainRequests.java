package io.distlock.benchmarks.reactive;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Measurement;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.benchmarks.measure.Throughput;
import io.distlock.devservers.JavaCommand;
import io.distlock.devservers.ReleasedBuild;
import io.distlock.devservers.WorkerProcess;
import java.io.File;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.shrinkwrap.resolver.api.maven.Maven;

/**
 * Requests without a transaction to a WebFlux service that accepts calls. Reactor's hook is global, so it needs its own JVM. The
 * other two contenders share one, because two JVMs differ by more than the cost that is measured.
 *
 * @param release the root directory of a compiled release, which replaces the application without distlock as the measure
 */
public record PlainRequests(Optional<Path> release) implements Subject {

    /** The JDK keeps five connections to a server alive. */
    private static final int THREADS = 4;

    @Override
    public void compare(Comparison comparison) throws Exception {
        JavaCommand java = java();
        List<WorkerProcess> processes = new ArrayList<>();
        try {
            WorkerProcess limited = launch(
                    "limited",
                    java,
                    "--spring.reactor.context-propagation=limited",
                    "--distlock.diagnostics.ignore=calls.reactor-context");
            processes.add(limited);
            processes.add(launch("auto", java));
            release.ifPresent(build -> processes.add(launch("release", ReleasedBuild.withModulesOf(build, java))));
            for (String handler : List.of("direct", "scheduled")) {
                Map<String, Measurement> contenders = new LinkedHashMap<>();
                if (release.isPresent()) {
                    contenders.put("release", load(processes.get(2), "own", handler));
                } else {
                    contenders.put("without distlock", load(limited, "plain", handler));
                }
                contenders.put("distlock without the hook", load(limited, "own", handler));
                contenders.put(Comparison.DISTLOCK, load(processes.get(1), "own", handler));
                for (Measurement load : contenders.values()) {
                    var unused = load.take(comparison.warmUp());
                }
                comparison
                        .inTurnsOf(Duration.ofMillis(50))
                        .withWarmUp(Duration.ZERO)
                        .run(handler + " result", "requests/s", contenders);
            }
        } finally {
            processes.forEach(WorkerProcess::close);
        }
    }

    private static Measurement load(WorkerProcess server, String application, String handler) throws Exception {
        long port = server.await("started", application).number("port");
        URL url = URI.create("http://127.0.0.1:" + port + "/" + handler).toURL();
        return new Throughput(1, THREADS, (client, thread) -> {
            try (InputStream body = url.openStream()) {
                body.readAllBytes();
            }
        })::take;
    }

    private static WorkerProcess launch(String name, JavaCommand java, String... own) {
        Stream<String> common = Stream.of(
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--logging.level.root=warn",
                "--spring.application.name=stock",
                "--distlock.txn.log.type=memory",
                "--distlock.txn.log.memory.allowed=true",
                "--distlock.txn.http.enabled=true",
                "--distlock.txn.http.secret=0123456789abcdef0123456789abcdef");
        return WorkerProcess.launch(
                "webflux-" + name, java, Stream.concat(common, Stream.of(own)).toArray(String[]::new));
    }

    /** Only the modules for transactions and WebFlux's starter, because other libraries would add their auto-configuration. */
    private static JavaCommand java() {
        JavaCommand own = JavaCommand.of(PlainRequestsMain.class);
        Stream<String> modules = Stream.of(own.classPath().split(File.pathSeparator, -1))
                .filter(entry -> entry.matches(
                        ".*/(benchmarks|dev-servers|txn-[a-z]+|distlock-(common|jdbc|spring-support))/target/classes"));
        Stream<String> jars = Stream.of(Maven.resolver()
                        .loadPomFromFile("pom.xml")
                        .resolve(
                                "org.springframework.boot:spring-boot-starter-webflux",
                                "org.springframework:spring-tx",
                                "io.micrometer:context-propagation")
                        .withTransitivity()
                        .asFile())
                .map(File::toString);
        return own.withClassPath(Stream.concat(modules, jars).collect(Collectors.joining(File.pathSeparator)))
                .withOptions("-XX:TieredStopAtLevel=4", "-Xms512m", "-Xmx512m");
    }
}
