package io.distlock.txn.autoconfigure.database;

import io.distlock.txn.BranchId;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.xa.OutcomeMarkers;
import io.distlock.txn.xa.PreparedSiblings;
import io.distlock.txn.xa.XaParticipant;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** The XA resources of this service, and their outcome markers. Thread-safe; {@link #siblingsOf} and {@link #mark} block. */
public final class LocalXaBranches {

    /** A database that can hold markers. */
    public record Database(XaParticipant participant, Callable<Connection> branchConnections, DataSource dataSource) {}

    private final SingletonSupplier<Collection<XaParticipant>> participants;
    private final Supplier<Optional<Database>> preferred;
    private final SchemaInitialization initialization;
    private final boolean canPrepare;
    private final Map<XaParticipant, OutcomeMarkers> markers = new ConcurrentHashMap<>();

    /** For calls that have no route at their vote, or no table in their database. Any XA database can hold their markers. */
    private volatile @Nullable OutcomeMarkers lastUsed;

    /** @param preferred the database for the marker of the calling thread */
    public LocalXaBranches(
            XaResources resources, Supplier<Optional<Database>> preferred, SchemaInitialization initialization) {
        this.participants = SingletonSupplier.of(resources::participants);
        this.canPrepare = resources.canPrepare();
        this.preferred = preferred;
        this.initialization = initialization;
    }

    /** Whether they may prepare branches. If not, a call can only read from them. */
    public boolean canPrepare() {
        return canPrepare;
    }

    public boolean isXa(String participant) {
        return participants.obtain().stream().map(XaParticipant::name).anyMatch(participant::equals);
    }

    /** The XA branches that earlier calls of the same transaction have prepared. */
    public List<BranchId> siblingsOf(BranchId call) throws Exception {
        List<BranchId> siblings = new ArrayList<>();
        for (XaParticipant participant : participants.obtain()) {
            siblings.addAll(PreparedSiblings.of(participant, call).branches());
        }
        return siblings;
    }

    /** Writes a marker that commits or rolls back with this thread's call; empty if there is no table for it. */
    public Optional<OutcomeMarkers.Marker> mark(BranchId call) throws Exception {
        Optional<OutcomeMarkers> routed = preferred.get().map(this::markersIn);
        List<OutcomeMarkers> candidates = Stream.concat(routed.stream(), Stream.ofNullable(lastUsed))
                .distinct()
                .toList();
        for (OutcomeMarkers candidate : candidates) {
            Optional<OutcomeMarkers.Marker> marker = candidate.write(call);
            if (marker.isPresent()) {
                lastUsed = candidate;
                return marker;
            }
        }
        return Optional.empty();
    }

    private OutcomeMarkers markersIn(Database database) {
        OutcomeMarkers known = markers.get(database.participant());
        if (known != null) {
            return known;
        }
        // This can wait for a connection, so it runs outside the map's lock.
        boolean createsTable = TableSetup.isWanted(initialization, database.dataSource());
        return markers.computeIfAbsent(
                database.participant(), key -> new OutcomeMarkers(key, database.branchConnections(), createsTable));
    }
}
