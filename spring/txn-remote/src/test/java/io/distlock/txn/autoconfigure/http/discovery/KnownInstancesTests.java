package io.distlock.txn.autoconfigure.http.discovery;

import static io.distlock.txn.autoconfigure.http.FixedDiscovery.instance;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;

class KnownInstancesTests {

    private static final ServiceInstance FIRST = instance("127.0.0.1", 8081, false);
    private static final ServiceInstance SECOND = instance("127.0.0.1", 8082, false);

    private final List<Runnable> pending = new ArrayList<>();
    private Supplier<List<ServiceInstance>> registry = () -> List.of(FIRST);
    private boolean hanging;
    private int lookups;
    private long nanos;

    private final KnownInstances known = new KnownInstances(
            "stock",
            () -> registry.get(),
            lookup -> {
                lookups++;
                if (hanging) {
                    pending.add(lookup);
                } else {
                    lookup.run();
                }
            },
            () -> nanos);

    @Test
    void instancesOutlastAFailingRegistry() {
        known.refresh();
        registry = () -> {
            throw new IllegalStateException("The registry is down");
        };

        known.refresh();
        known.unreachable(FIRST::equals);

        assertThat(known.next()).contains(FIRST);
    }

    @Test
    void unfinishedCommandsCauseOneLookupPerSecond() {
        known.refresh();
        registry = () -> List.of(FIRST, SECOND);

        known.refreshEarly();
        known.refreshEarly();

        assertThat(known.all()).containsExactly(FIRST, SECOND);
        assertThat(lookups).isEqualTo(2);
    }

    @Test
    void lookupThatHangsIsReplaced() {
        replaceHangingLookup();

        assertThat(known.next()).contains(SECOND);
    }

    @Test
    void replacedLookupDelaysNoLaterOne() {
        replaceHangingLookup();
        registry = () -> List.of(FIRST);

        known.unreachable(SECOND::equals);

        assertThat(known.next()).contains(FIRST);
    }

    @Test
    void lateResponseOfAReplacedLookupIsIgnored() {
        replaceHangingLookup();
        registry = () -> List.of(FIRST);

        pending.get(0).run();

        assertThat(known.next()).contains(SECOND);
    }

    @Test
    void hangingRegistryHasOneLookupAndDelaysNoCommand() {
        known.refresh();
        hanging = true;

        known.refresh();
        assertThat(known.next()).contains(FIRST);
        pass(Duration.ofSeconds(10));
        known.refresh();
        known.unreachable(FIRST::equals);

        assertThat(known.next()).contains(FIRST);
        assertThat(lookups).isEqualTo(2);
    }

    @Test
    void requestsCauseOnlyTheFirstLookup() {
        assertThat(known.all()).containsExactly(FIRST);
        hanging = true;
        pass(Duration.ofMinutes(1));

        known.refresh();

        assertThat(known.all()).containsExactly(FIRST);
        assertThat(lookups).isEqualTo(2);
    }

    @Test
    void requestsStopWaitingForAFirstLookupThatHangs() {
        hanging = true;
        known.refresh();
        pass(Duration.ofSeconds(10));

        assertThat(known.all()).isEmpty();
    }

    @Test
    void unlistedInstancesStayUntilTheyAreUnreachable() {
        registry = () -> List.of(FIRST, SECOND);
        known.refresh();
        registry = List::of;

        known.unreachable(FIRST::equals);
        assertThat(List.of(known.next(), known.next()))
                .allMatch(next -> next.orElseThrow().equals(SECOND));

        known.unreachable(SECOND::equals);
        assertThat(known.next()).isEmpty();
    }

    @Test
    void unreachableInstanceIsReplacedAtOnce() {
        known.refresh();
        registry = () -> List.of(SECOND);

        known.unreachable(FIRST::equals);

        assertThat(known.next()).contains(SECOND);
    }

    @Test
    void commandsCauseAtMostOneLookupPerSecond() {
        registry = List::of;
        for (int i = 0; i < 10; i++) {
            assertThat(known.next()).isEmpty();
            known.unreachable(FIRST::equals);
        }
        assertThat(lookups).isEqualTo(1);

        registry = () -> List.of(FIRST);
        pass(Duration.ofSeconds(1));

        assertThat(known.next()).contains(FIRST);
    }

    private void replaceHangingLookup() {
        known.refresh();
        hanging = true;
        known.refresh();
        hanging = false;
        registry = () -> List.of(SECOND);
        pass(Duration.ofMinutes(1));
        known.refresh();
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }
}
