package io.distlock.lock.interceptor.session;

import static io.distlock.lock.interceptor.session.Shop.acquireFor;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.criteria.Join;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.SoftDelete;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A collection gets the rows of a rival, but none that the query which filled it has excluded. Each show begins with an open and a void seat. */
@Tag("slow")
class FetchedCollectionTests {

    private static final String OPEN = "from show s join fetch s.seats t where s.id = :id and t.state = 'open'";

    private static Shop shop;
    private static int shows;

    private final EntityManager entities = shop.entities;
    private final int id = ++shows;

    @BeforeAll
    static void open() {
        shop = new Shop(
                new DriverManagerDataSource("jdbc:h2:mem:fetched;DB_CLOSE_DELAY=-1;NON_KEYWORDS=SHOW"),
                Map.of(),
                Show.class,
                Seat.class,
                Guest.class);
    }

    @AfterAll
    static void close() {
        shop.close();
    }

    @BeforeEach
    void fill() {
        shop.rival(session -> {
            Show show = new Show();
            show.id = id;
            show.add("open").guest = show.invite();
            show.add("void");
            show.tags.addAll(List.of("new", "old"));
            show.notes.add("first");
            session.persist(show);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "from show s join fetch s.seats where s.id = :id",
                "from show s left join fetch s.seats t left join fetch t.guest where s.id = :id order by t.state",
                "from show s join fetch s.seats t join fetch t.show where s.id = :id",
                "from show s join fetch s.seats where s.id = :id and exists (from seat o where o.show = s and o.state = 'open')",
                "select s from show s join s.seats o join fetch s.seats where s.id = :id and o.state = 'open'",
                "select s from seat o join o.show s join fetch s.seats where s.id = :id and o.state = 'open'",
                "from show s join fetch s.seats join fetch s.tags g where s.id = :id and g = 'new'"
            })
    void completeCollectionGetsTheRowOfARival(String query) {
        assertThat(statesAfterARival(() -> show(query))).containsExactlyInAnyOrder("open", "void", "open");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                OPEN,
                "from show s left join fetch s.seats t where s.id = :id and upper(t.state) like 'O%'",
                "from show s join fetch s.seats t where s.id = :id and t.guest is not null",
                "from show s join fetch s.seats t left join t.guest g where s.id = :id and g.name = 'Ann'",
                "from show s join fetch s.seats t where s.id = :id and exists (from guest g where g = t.guest)",
                "select s from show s join fetch s.seats t join guest g on g = t.guest where s.id = :id",
                "from show s join fetch s.seats t join t.guest g on g.name = 'Ann' where s.id = :id"
            })
    void restrictedCollectionGetsNoExcludedRow(String query) {
        assertThat(statesAfterARival(() -> show(query))).containsExactly("open");
    }

    @Test
    void innerJoinExcludesOnlyTheRowsWithoutItsReference() {
        assertThat(statesAfterARival(
                        () -> show("from show s join fetch s.seats t join fetch t.guest where s.id = :id")))
                .containsExactly("open", "open");
    }

    @Test
    void conditionOfTheJoinItselfRestricts() {
        assertThat(statesAfterARival(() -> {
                    var builder = entities.getCriteriaBuilder();
                    var query = builder.createQuery(Show.class);
                    var root = query.from(Show.class);
                    var seats = (Join<?, ?>) root.fetch("seats");
                    seats.on(builder.equal(seats.get("state"), "open"));
                    return entities.createQuery(query.where(builder.equal(root.get("id"), id)))
                            .getSingleResult();
                }))
                .containsExactly("open");
    }

    @Test
    void nativeFetchJoinRestricts() {
        assertThat(statesAfterARival(() -> {
                    entities.unwrap(Session.class)
                            .createNativeQuery(
                                    "select {s.*}, {t.*} from show s join seat t on t.show_id = s.id where t.state = 'open' and s.id = "
                                            + id,
                                    Object[].class)
                            .addEntity("s", Show.class)
                            .addJoin("t", "s.seats")
                            .list();
                    return find();
                }))
                .containsExactly("open");
    }

    @Test
    void nativeQueryWithoutAJoinLeavesAnEagerCollectionComplete() {
        shop.inTransaction(() -> {
            Show show = (Show) entities.createNativeQuery("select * from show where id = " + id, Show.class)
                    .getSingleResult();
            shop.rival(Show.class, id, other -> other.notes.add("second"));

            acquireFor(show);

            assertThat(show.notes).hasSize(2);
        });
    }

    @Test
    void queryRestrictsTheLazyCollectionOfAnEntityThatWasLoadedBefore() {
        assertThat(statesAfterARival(() -> {
                    find();
                    return show(OPEN);
                }))
                .containsExactly("open");
    }

    @Test
    void streamRestricts() {
        assertThat(statesAfterARival(() -> {
                    try (var all = entities.createQuery(OPEN, Show.class)
                            .setParameter("id", id)
                            .getResultStream()) {
                        return all.toList().get(0);
                    }
                }))
                .containsExactly("open");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lazy", "graph", "fetch join"})
    void onlyTheQueryThatFilledACollectionRestrictsIt(String way) {
        assertThat(statesAfterARival(() -> {
                    entities.createQuery("select count(*) from show s join s.seats t where t.state = 'open'")
                            .getSingleResult();
                    var graph = entities.createEntityGraph(Show.class);
                    graph.addAttributeNodes("seats");
                    Show show =
                            switch (way) {
                                case "graph" ->
                                    entities.find(Show.class, id, Map.of("jakarta.persistence.loadgraph", graph));
                                case "fetch join" -> show("from show s join fetch s.seats where s.id = :id");
                                default -> find();
                            };
                    Hibernate.initialize(show.seats);
                    return show(OPEN);
                }))
                .hasSize(3);
    }

    @Test
    void otherCollectionsOfARestrictingQueryAreComplete() {
        shop.inTransaction(() -> {
            Show show = show("from show s join fetch s.guests join fetch s.tags g where s.id = :id and g = 'new'");
            shop.rival(Show.class, id, other -> {
                other.invite();
                other.notes.add("second");
            });

            acquireFor(show);

            assertThat(show.guests).hasSize(2);
            assertThat(show.notes).containsExactlyInAnyOrder("first", "second");
            assertThat(show.tags).containsExactly("new");
        });
    }

    @Test
    void sameQueryUnderTheLockRefillsItsCollection() {
        shop.inTransaction(() -> {
            Show show = show(OPEN);
            Seat first = show.seats.get(0);
            shop.rival(Show.class, id, other -> {
                other.seats.forEach(seat -> seat.state = "used");
                other.add("open");
            });

            acquireFor();

            assertThat(show(OPEN).seats).hasSize(1).doesNotContain(first);
        });
    }

    @Test
    void refillKeepsWhatTheSessionHasChangedAndIgnoresOtherParameters() {
        shop.rival(Show.class, id, other -> other.add("open"));
        shop.inTransaction(() -> {
            var query = entities.createQuery(
                            "from show s join fetch s.seats t where s.id = :id and t.state = :state", Show.class)
                    .setParameter("id", id);
            Show show = query.setParameter("state", "open").getSingleResult();
            show.seats.get(0).state = "used";
            entities.flush();

            acquireFor();
            query.setParameter("state", "void").getSingleResult();
            query.setParameter("state", "open").getSingleResult();

            assertThat(show.seats).extracting(seat -> seat.state).containsExactly("used", "open");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"same", "disabled", "changed"})
    void filterStillExcludesItsRows(String since) {
        assertThat(statesAfterARival(() -> {
                    Session session = entities.unwrap(Session.class);
                    var filter = session.enableFilter("state").setParameter("state", "open");
                    Hibernate.initialize(find().seats);
                    if (since.equals("disabled")) {
                        session.disableFilter("state");
                    } else if (since.equals("changed")) {
                        filter.setParameter("state", "void");
                    }
                    return find();
                }))
                .containsOnly("open")
                .hasSize(since.equals("same") ? 2 : 1);
    }

    @Test
    void filterThatIsEnabledLaterRemovesNoRow() {
        assertThat(statesAfterARival(() -> {
                    Hibernate.initialize(find().seats);
                    entities.unwrap(Session.class).enableFilter("state").setParameter("state", "open");
                    return find();
                }))
                .contains("void");
    }

    @Test
    void childThatTheSessionHasSavedCountsOnce() {
        shop.inView(() -> {
            Show show = find();
            Hibernate.initialize(show.seats);
            Seat own = new Seat();
            own.show = show;
            shop.inTransaction(() -> entities.persist(own));

            acquireFor(show);
            show.seats.add(own);

            assertThat(show.seats).hasSize(3);
        });
    }

    @Test
    void childOfARivalCountsAlthoughTheSessionHasUpdatedIt() {
        shop.inView(() -> {
            Show show = find();
            Hibernate.initialize(show.seats);
            shop.rival(Show.class, id, other -> other.add("late"));
            shop.inTransaction(() -> entities.createQuery("from seat where state = 'late'", Seat.class)
                    .getSingleResult()
                    .state = "paid");

            acquireFor(show);

            assertThat(show.seats).hasSize(3);
        });
    }

    @Test
    void ownChildLeavesOnceARivalHasDeletedIt() {
        shop.inView(() -> {
            Show show = find();
            shop.inTransaction(() -> show.add("own").rank = show.seats.size());
            shop.jdbc.update("delete from seat where state = 'own'");

            acquireFor(show);

            assertThat(show.seats).hasSize(2);
        });
    }

    @Test
    void orderFollowsTheRowsThatARivalHasChanged() {
        shop.inTransaction(() -> {
            Show show = find();
            Seat last = show.seats.get(1);
            shop.rival(Seat.class, last.id, other -> other.rank = 1);

            acquireFor(show);

            assertThat(show.seats.get(0)).isSameAs(last);
        });
    }

    private List<String> statesAfterARival(Supplier<Show> load) {
        List<String> states = new ArrayList<>();
        shop.inTransaction(() -> {
            Show show = load.get();
            shop.rival(Show.class, id, other -> other.add("open").guest = other.invite());

            acquireFor(show);

            show.seats.stream().distinct().forEach(seat -> states.add(seat.state));
        });
        return states;
    }

    private Show show(String query) {
        return entities.createQuery(query, Show.class)
                .setParameter("id", id)
                .getResultList()
                .get(0);
    }

    private Show find() {
        return entities.find(Show.class, id);
    }

    @Entity(name = "show")
    @FilterDef(name = "state", parameters = @ParamDef(name = "state", type = String.class))
    static class Show {
        @Id
        int id;

        @OneToMany(mappedBy = "show", cascade = CascadeType.ALL)
        @OrderBy("rank desc, id")
        @Filter(name = "state", condition = "state = :state")
        List<Seat> seats = new ArrayList<>();

        @ManyToMany(cascade = CascadeType.ALL)
        @SoftDelete
        Set<Guest> guests = new HashSet<>();

        @ElementCollection
        Set<String> tags = new HashSet<>();

        @ElementCollection(fetch = FetchType.EAGER)
        Set<String> notes = new HashSet<>();

        Seat add(String state) {
            Seat seat = new Seat();
            seat.show = this;
            seat.state = state;
            seats.add(seat);
            return seat;
        }

        Guest invite() {
            Guest guest = new Guest();
            guests.add(guest);
            return guest;
        }
    }

    @Entity(name = "seat")
    static class Seat {
        @Id
        @GeneratedValue
        long id;

        String state;
        int rank;

        @ManyToOne(fetch = FetchType.LAZY)
        Show show;

        @ManyToOne(fetch = FetchType.LAZY, cascade = CascadeType.PERSIST)
        Guest guest;
    }

    @Entity(name = "guest")
    static class Guest {
        @Id
        @GeneratedValue
        long id;

        String name = "Ann";
    }
}
