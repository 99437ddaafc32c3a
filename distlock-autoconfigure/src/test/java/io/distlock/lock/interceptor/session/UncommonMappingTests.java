package io.distlock.lock.interceptor.session;

import static io.distlock.lock.interceptor.session.Shop.acquireHandle;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.SecondaryTable;
import java.io.Serializable;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.SoftDelete;
import org.hibernate.annotations.UpdateTimestamp;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A mapping that the reload could not query would fail each lock in a session that has such an entity. */
@Tag("slow")
class UncommonMappingTests {

    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void alternatingHoldersLoseNoChange(int fetchBatchSize) {
        try (Shop shop = new Shop(
                new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"),
                Map.of("hibernate.default_batch_fetch_size", fetchBatchSize),
                Team.class,
                Member.class,
                Player.class,
                Shirt.class,
                Season.class)) {
            TeamId id = new TeamId("north", 1);
            shop.rival(session -> {
                Team team = new Team();
                team.id = id;
                session.persist(team);
            });

            shop.inView(() -> {
                Team team = shop.entities.find(Team.class, id);
                for (int round = 0; round < 2; round++) {
                    shop.rival(Team.class, id, Team::grow);
                    acquireHandle();
                    shop.inTransaction(team::grow);
                }
            });

            shop.rival(Team.class, id, team -> {
                assertThat(List.of(
                                team.order,
                                team.wins,
                                team.scores.length,
                                team.badge.length,
                                team.members.size(),
                                team.shirts.size(),
                                team.years.size(),
                                team.season.number,
                                team.captain.id))
                        .containsOnly(4);
                assertThat(team.shirts).extracting(shirt -> shirt.washes).containsExactly(4, 3, 2, 1);
            });
        }
    }

    @Embeddable
    record TeamId(String league, int place) implements Serializable {}

    @Entity(name = "team")
    @SecondaryTable(name = "team_result")
    static class Team {
        @EmbeddedId
        TeamId id;

        @NaturalId
        String name = "Owls";

        @Column(name = "position")
        int order;

        @Column(table = "team_result")
        int wins;

        int[] scores = {};
        byte[] badge = {};

        @UpdateTimestamp
        OffsetDateTime changed;

        @ManyToOne
        Member captain;

        @ManyToOne(cascade = CascadeType.ALL, fetch = FetchType.EAGER)
        Season season;

        @ManyToMany(cascade = CascadeType.ALL)
        Set<Member> members = new HashSet<>();

        @OneToMany(cascade = CascadeType.ALL)
        @JoinColumn(name = "league", referencedColumnName = "league", nullable = false)
        @JoinColumn(name = "place", referencedColumnName = "place", nullable = false)
        @OrderColumn
        List<Shirt> shirts = new ArrayList<>();

        @ElementCollection(fetch = FetchType.EAGER)
        SortedSet<Integer> years = new TreeSet<>();

        void grow() {
            order++;
            wins++;
            scores = new int[scores.length + 1];
            badge = new byte[badge.length + 1];
            years.add(years.size());
            Season next = new Season();
            next.number = season == null ? 1 : season.number + 1;
            season = next;
            captain = new Player();
            captain.id = members.size() + 1;
            members.add(captain);
            shirts.add(new Shirt());
            shirts.forEach(shirt -> shirt.washes++);
        }
    }

    @Entity(name = "team_member")
    @Inheritance(strategy = InheritanceType.TABLE_PER_CLASS)
    abstract static class Member {
        @Id
        int id;
    }

    @Entity(name = "player")
    static class Player extends Member {}

    @Entity(name = "shirt")
    static class Shirt {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        int washes;
    }

    @Entity(name = "season")
    @SoftDelete
    static class Season {
        @Id
        @GeneratedValue
        UUID id;

        int number;
    }
}
