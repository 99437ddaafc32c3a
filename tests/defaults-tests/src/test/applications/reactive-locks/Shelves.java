package example;

import io.distlock.lock.DistributedLock;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

@RestController
class Shelves {

    private final Sinks.One<String> finished = Sinks.one();

    /** Holds the lock until a later request finishes the work. */
    @PostMapping("/shelves/{id}/count")
    @DistributedLock(name = "shelf", key = "#id")
    public Mono<String> count(@PathVariable String id) {
        return finished.asMono();
    }

    @PostMapping("/shelves/{id}/refill")
    @DistributedLock(name = "shelf", key = "#id", waitTime = "0s")
    public Mono<String> refill(@PathVariable String id) {
        return Mono.just("refilled");
    }

    @PostMapping("/shelves/finish")
    public void finish() {
        finished.tryEmitValue("counted").orThrow();
    }
}
