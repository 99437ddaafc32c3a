package io.distlock.txn.autoconfigure.xa;

import io.distlock.txn.BranchId;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.incoming.XaBranches;
import io.distlock.txn.xa.EnlistingDataSource;
import io.distlock.txn.xa.OutcomeMarkers;
import io.distlock.txn.xa.PreparedSiblings;
import io.distlock.txn.xa.XaParticipant;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;
import org.springframework.util.function.SingletonSupplier;

/** The XA resources of this service. Outcome markers are kept in its primary or only database, or behind a router in the
 * database that the call is routed to. Thread-safe. */
final class LocalXaBranches implements XaBranches {

    private final SingletonSupplier<Collection<XaParticipant>> participants;
    private final SingletonSupplier<Optional<DataSource>> primary;
    private final SchemaInitialization initialization;
    private final Map<EnlistingDataSource, OutcomeMarkers> markers = new ConcurrentHashMap<>();

    /** For calls that have no route at their vote, or no table in their database. Any XA database can hold their markers. */
    private volatile @Nullable OutcomeMarkers lastUsed;

    LocalXaBranches(
            XaResources resources, Supplier<Optional<DataSource>> primary, SchemaInitialization initialization) {
        this.participants = SingletonSupplier.of(resources::participants);
        this.primary = SingletonSupplier.of(primary);
        this.initialization = initialization;
    }

    @Override
    public boolean isXa(String participant) {
        return participants.obtain().stream().map(XaParticipant::name).anyMatch(participant::equals);
    }

    @Override
    public List<BranchId> siblingsOf(BranchId call) throws Exception {
        List<BranchId> siblings = new ArrayList<>();
        for (XaParticipant participant : participants.obtain()) {
            siblings.addAll(PreparedSiblings.of(participant, call).branches());
        }
        return siblings;
    }

    @Override
    public Optional<OutcomeMarkers.Marker> mark(BranchId call) throws Exception {
        Optional<OutcomeMarkers> routed =
                primary.obtain().flatMap(LocalXaBranches::xaTargetOf).map(this::markersIn);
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

    private OutcomeMarkers markersIn(EnlistingDataSource dataSource) {
        OutcomeMarkers known = markers.get(dataSource);
        if (known != null) {
            return known;
        }
        // This can wait for a connection, so it runs outside the map's lock.
        boolean createsTable = initialization == SchemaInitialization.ALWAYS
                || (initialization == SchemaInitialization.EMBEDDED
                        && EmbeddedDatabaseConnection.isEmbedded(dataSource));
        return markers.computeIfAbsent(dataSource, key -> new OutcomeMarkers(key, createsTable));
    }

    /** Also finds the current target of a router, which Spring Boot does not unwrap to a class. */
    private static Optional<EnlistingDataSource> xaTargetOf(DataSource dataSource) {
        try {
            EnlistingDataSource unwrapped = DataSourceUnwrapper.unwrap(dataSource, EnlistingDataSource.class);
            return Optional.of(unwrapped != null ? unwrapped : dataSource.unwrap(EnlistingDataSource.class));
        } catch (SQLException | IllegalStateException noXaTarget) {
            return Optional.empty();
        }
    }
}
