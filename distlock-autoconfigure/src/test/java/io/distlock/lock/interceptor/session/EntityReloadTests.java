package io.distlock.lock.interceptor.session;

import static io.distlock.lock.interceptor.session.Shop.acquireFor;
import static io.distlock.lock.interceptor.session.Shop.acquireHandle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.lock.interceptor.session.Shop.Account;
import io.distlock.lock.interceptor.session.Shop.Address;
import io.distlock.lock.interceptor.session.Shop.Cart;
import io.distlock.lock.interceptor.session.Shop.Coupon;
import io.distlock.lock.interceptor.session.Shop.Customer;
import io.distlock.lock.interceptor.session.Shop.Invoice;
import io.distlock.lock.interceptor.session.Shop.Item;
import io.distlock.lock.interceptor.session.Shop.Line;
import io.distlock.lock.interceptor.session.Shop.Notes;
import io.distlock.lock.interceptor.session.Shop.Options;
import io.distlock.lock.interceptor.session.Shop.Parcel;
import io.distlock.lock.interceptor.session.Shop.Remark;
import io.distlock.lock.interceptor.session.Shop.Size;
import io.distlock.lock.interceptor.session.Shop.Slot;
import io.distlock.lock.interceptor.session.Shop.SlotId;
import io.distlock.lock.interceptor.session.Shop.Ticket;
import io.distlock.lock.interceptor.session.Shop.Truck;
import io.distlock.lock.interceptor.session.Shop.Vehicle;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Covers mappings. The rival of each test stands for the previous holder of the lock. */
@Tag("slow")
class EntityReloadTests {

    private static Shop shop;

    private final EntityManager entities = shop.entities;

    @BeforeAll
    static void open() {
        shop = new Shop(
                new DriverManagerDataSource("jdbc:h2:mem:reload;DB_CLOSE_DELAY=-1"),
                Map.of(),
                Item.class,
                Account.class,
                Ticket.class,
                Coupon.class,
                Vehicle.class,
                Truck.class,
                Slot.class,
                Customer.class,
                Cart.class,
                Invoice.class,
                Line.class,
                Remark.class);
    }

    @AfterAll
    static void close() {
        shop.close();
    }

    @BeforeEach
    void fill() {
        shop.jdbc.execute("set referential_integrity false");
        shop.jdbc
                .queryForList(
                        "select table_name from information_schema.tables where table_schema = 'PUBLIC'", String.class)
                .forEach(table -> shop.jdbc.execute("truncate table " + table));
        shop.jdbc.execute("set referential_integrity true");
        shop.rival(session -> {
            List.of(new Item("pen"), new Item("ink"), new Account(), new Coupon(), new Truck(), new Slot())
                    .forEach(session::persist);
            IntStream.range(0, 40).forEach(i -> session.persist(new Item("filler" + i)));
            Cart cart = new Cart();
            cart.favorite = session.find(Item.class, "pen");
            cart.address = new Address();
            cart.address.city = "Oslo";
            cart.address.phones.add("1");
            cart.notes = new Notes();
            cart.options = new Options();
            cart.tags.add("red");
            cart.steps.addAll(List.of("pack", "ship"));
            cart.counts.put("pen", 1);
            cart.parcels.add(new Parcel());
            cart.remarks.add(new Remark());
            Line.add(cart, 1);
            Line.add(cart, 2);
            session.persist(cart);
        });
    }

    @Test
    void entityOfTheRequestIsReloaded() {
        shop.inView(() -> {
            Item pen = item("pen");
            rivalTakesPen();

            acquireHandle();
            acquireHandle();
            shop.inTransaction(() -> item("pen").pieces--);

            assertThat(item("pen")).isSameAs(pen);
        });

        assertThat(pens()).isEqualTo(8);
    }

    @Test
    void pendingChangesAreKeptAndNotFlushed() {
        shop.inTransaction(() -> {
            item("pen").label = "blue";
            cart().lines.get(0).quantity = 5;
            entities.persist(new Item("pad"));
            entities.remove(entities.find(Account.class, 0));
            rivalTakesPen();
            shop.statements.clear();

            acquireHandle();

            assertThat(shop.statements).allMatch(sql -> sql.startsWith("select"));
            item("pen").pieces--;
        });

        assertThat(shop.number("select pieces from item where label = 'blue'")).isEqualTo(8);
        assertThat(shop.number("select sum(quantity) from line")).isEqualTo(5);
        assertThat(shop.number("select pieces from item where sku = 'pad'")).isEqualTo(10);
        assertThat(shop.number("select count(*) from account")).isZero();
    }

    @Test
    void pendingChangeOfTheAttributeThatTheRivalChangedFails() {
        assertConflict(() -> {
            item("pen").pieces -= 3;
            rivalTakesPen();
            acquireHandle();
        });

        assertThat(pens()).isEqualTo(9);
    }

    @Test
    void reloadCausesNoUpdate() {
        shop.inTransaction(() -> {
            entities.find(Account.class, 0);
            shop.rival(Account.class, 0, account -> account.balance++);
            acquireHandle();
            shop.statements.clear();
        });

        assertThat(shop.statements).isEmpty();
    }

    @Test
    void sessionWithoutLoadedEntitiesRunsNoStatement() {
        shop.inTransaction(() -> {
            entities.persist(new Item("pad"));
            entities.flush();
            entities.persist(new Item("cap"));
            Item proxy = entities.getReference(Item.class, "pen");
            shop.statements.clear();

            acquireHandle();

            assertThat(shop.statements).isEmpty();
            assertThat(Hibernate.isInitialized(proxy)).isFalse();
        });
    }

    @Test
    void entityBehindAProxyIsReloaded() {
        shop.inTransaction(() -> {
            Item proxy = entities.getReference(Item.class, "pen");
            assertThat(proxy.pieces()).isEqualTo(10);
            rivalTakesPen();

            acquireHandle();

            assertThat(proxy.pieces()).isEqualTo(9);
        });
    }

    @Test
    void readOnlyEntityIsReloadedAndStaysReadOnly() {
        shop.inTransaction(() -> {
            Session session = entities.unwrap(Session.class);
            session.setDefaultReadOnly(true);
            Account account = entities.find(Account.class, 0);
            assertThat(cart().tags).hasSize(1);
            shop.rival(Account.class, 0, other -> other.balance = 7);
            shop.rival(Cart.class, 0, cart -> cart.tags.add("big"));

            acquireHandle();

            assertThat(account.balance).isEqualTo(7);
            assertThat(cart().tags).hasSize(2);
            account.balance = 0;
        });

        assertThat(shop.number("select balance from account")).isEqualTo(7);
    }

    @Test
    void versionStillProtectsAValueThatWasCopiedEarlier() {
        assertConflict(() -> {
            Account account = entities.find(Account.class, 0);
            int before = account.balance;
            shop.rival(Account.class, 0, other -> other.balance += 20);

            acquireHandle();
            assertThat(account.balance).isEqualTo(before + 20);
            account.balance = before + 10;
        });
    }

    @Test
    void versionStillProtectsAPendingChange() {
        assertConflict(() -> {
            entities.find(Account.class, 0).holder = "Ann";
            shop.rival(Account.class, 0, other -> other.balance += 20);
            acquireHandle();
        });
    }

    @Test
    void versionStillProtectsAnExplicitOptimisticLock() {
        assertConflict(() -> {
            entities.find(Account.class, 0, LockModeType.OPTIMISTIC);
            shop.rival(Account.class, 0, other -> other.balance += 20);
            acquireHandle();
        });
    }

    @Test
    void removalThroughAnIteratorOfAReloadedCollectionFailsTheFlush() {
        assertConflict(() -> {
            Iterator<String> tags = cart().tags.iterator();
            assertThat(tags.next()).isEqualTo("red");
            shop.rival(Cart.class, 0, other -> other.tags.add("big"));

            acquireHandle();
            tags.remove();
        });
    }

    @Test
    void unclosedStreamDoesNotPreventTheReload() {
        shop.inTransaction(() -> {
            Account account = entities.createQuery("from account", Account.class)
                    .getResultStream()
                    .findFirst()
                    .orElseThrow();
            shop.rival(Account.class, 0, other -> other.balance = 7);

            acquireHandle();

            assertThat(account.balance).isEqualTo(7);
        });
    }

    @Test
    void embeddablesAreReloaded() {
        shop.inTransaction(() -> {
            Cart cart = cart();
            List<String> phones = cart.address.phones;
            assertThat(phones).hasSize(1);
            shop.rival(session -> {
                Cart other = session.find(Cart.class, 0);
                other.address.city = "Rome";
                other.address.sample = session.find(Item.class, "ink");
                other.address.phones.add("2");
                other.size = new Size(2, 3);
                other.total = 4;
            });

            acquireHandle();

            assertThat(cart.address.city).isEqualTo("Rome");
            assertThat(cart.address.sample).isSameAs(item("ink"));
            assertThat(cart.address.phones).isSameAs(phones);
            assertThat(cart.size).isEqualTo(new Size(2, 3));
            assertThat(cart.doubled).isEqualTo(8);
            cart.address.city += "!";
            phones.add("3");
        });

        assertThat(shop.number("select width from cart where city = 'Rome!' and sample_sku = 'ink'"))
                .isEqualTo(2);
        assertThat(shop.number("select count(*) from cart_phones")).isEqualTo(3);
    }

    @Test
    void changeToAnObjectThatTheReloadReplacedFails() {
        assertConflict(() -> {
            Address address = cart().address;
            shop.rival(Cart.class, 0, cart -> cart.address.city = "Rome");
            acquireHandle();
            address.city = "Bern";
        });
    }

    @Test
    void referencesAreReloaded() {
        shop.inTransaction(() -> {
            Cart cart = cart();
            shop.rival(session -> {
                Cart other = session.find(Cart.class, 0);
                Customer customer = new Customer();
                customer.code = "ann";
                session.persist(customer);
                other.customer = customer;
                other.payer = customer;
                other.favorite = session.find(Item.class, "ink");
                other.gift = session.find(Item.class, "pen");
                other.slot = session.find(Slot.class, new SlotId(0, 0));
            });

            acquireHandle();

            assertThat(Hibernate.isInitialized(cart.favorite)).isFalse();
            assertThat(cart.favorite).isSameAs(item("ink"));
            assertThat(cart.gift).isSameAs(item("pen"));
            assertThat(cart.slot).isSameAs(entities.find(Slot.class, new SlotId(0, 0)));
            assertThat(cart.customer).isSameAs(entities.find(Customer.class, 0)).isSameAs(cart.payer);
            cart.total++;
        });

        assertThat(
                        shop.number(
                                "select total from cart where favorite_sku = 'ink' and customer_code = 'ann' and payer_id = 0 and slot_place = 0"))
                .isOne();
    }

    @Test
    void referenceBecomesNullOnlyIfItsColumnIsNull() {
        shop.jdbc.update("update cart set coupon_id = 0");
        shop.inTransaction(() -> {
            Cart cart = cart();
            shop.rival(Cart.class, 0, other -> other.favorite = null);
            shop.rival(Coupon.class, 0, coupon -> coupon.active = false);

            acquireHandle();
            cart.total++;
        });

        assertThat(shop.number("select total from cart where favorite_sku is null and coupon_id = 0"))
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void inverseOneToOneFollowsItsOwner(boolean isAddedByRival) {
        Consumer<EntityManager> bill = session -> {
            Invoice invoice = new Invoice();
            invoice.cart = session.find(Cart.class, 0);
            invoice.cart.invoice = invoice;
            session.persist(invoice);
        };
        shop.inView(() -> {
            Cart cart = cart();
            if (isAddedByRival) {
                shop.rival(bill);
            } else {
                shop.inTransaction(() -> bill.accept(entities));
            }

            acquireHandle();
            shop.inTransaction(() -> cart.total = ++cart.invoice.amount);
        });

        assertThat(shop.number("select amount + total from invoice, cart")).isEqualTo(2);
    }

    @Test
    void convertedAndJsonValuesAreReloaded() {
        shop.inTransaction(() -> {
            Cart cart = cart();
            shop.rival(Cart.class, 0, other -> {
                other.notes.words.add("first");
                other.options.limit = 5;
            });

            acquireHandle();
            cart.notes.words.add("second");
            cart.options.limit++;
        });

        shop.rival(Cart.class, 0, cart -> {
            assertThat(cart.notes.words).containsExactly("first", "second");
            assertThat(cart.options.limit).isEqualTo(6);
        });
    }

    @Test
    void subclassesAndDerivedOrCompositeIdentifiersAreReloaded() {
        shop.rival(session -> {
            Invoice invoice = new Invoice();
            invoice.cart = session.find(Cart.class, 0);
            session.persist(invoice);
        });
        shop.inTransaction(() -> {
            Truck truck = (Truck) entities.find(Vehicle.class, 0);
            Slot slot = entities.find(Slot.class, new SlotId(0, 0));
            Remark remark = cart().remarks.get(0);
            shop.rival(session -> {
                session.find(Truck.class, 0).trips = 1;
                session.find(Truck.class, 0).cargo = 2;
                session.find(Slot.class, new SlotId(0, 0)).pieces = 3;
                session.find(Invoice.class, 0).amount = 4;
                session.find(Remark.class, 0).likes = 5;
            });

            acquireHandle();

            assertThat(List.of(truck.trips, truck.cargo, slot.pieces, cart().invoice.amount, remark.likes))
                    .containsExactly(1, 2, 3, 4, 5);
        });
    }

    @Test
    void collectionsAreReloadedInPlace() {
        shop.inTransaction(() -> {
            Cart cart = cart();
            List<String> tags = cart.tags;
            List.of(tags, cart.lines, cart.steps, cart.counts, cart.parcels).forEach(Hibernate::initialize);
            shop.rival(Cart.class, 0, other -> {
                other.tags.add("big");
                other.lines.remove(0);
                Line.add(other, 3);
                other.steps.add(other.steps.remove(0));
                other.counts.put("pen", 2);
                other.parcels.add(new Parcel(1));
            });

            acquireHandle();

            assertThat(cart.lines).extracting(line -> line.id).containsExactlyInAnyOrder(2, 3);
            assertThat(cart.steps).containsExactly("ship", "pack");
            assertThat(Hibernate.isInitialized(cart.remarks)).isFalse();
            tags.add("new");
            cart.counts.merge("pen", 1, Integer::sum);
            cart.parcels.add(new Parcel(2));
        });

        shop.rival(Cart.class, 0, cart -> {
            assertThat(cart.tags).containsExactlyInAnyOrder("red", "big", "new");
            assertThat(cart.counts).containsEntry("pen", 3);
            assertThat(cart.parcels).hasSize(3);
            assertThat(cart.lines).hasSize(2);
        });
    }

    @Test
    void loadedEmptyCollectionsStayEmpty() {
        shop.inTransaction(() -> {
            Cart cart = new Cart();
            cart.id = 1;
            entities.persist(cart);
            entities.flush();

            acquireHandle();

            assertThat(cart.lines).isEmpty();
            assertThat(cart.counts).isEmpty();
            cart.tags.add("first");
        });

        shop.rival(Cart.class, 1, cart -> assertThat(cart.tags).containsExactly("first"));
    }

    @Test
    void loopOverACollectionCanLockForEachElement() {
        shop.inTransaction(() -> {
            for (Line line : cart().lines) {
                shop.rival(Cart.class, 0, other -> Line.add(other, line.id + 10));
                acquireHandle();
                line.quantity++;
            }
        });

        assertThat(shop.number("select sum(quantity) from line")).isEqualTo(2);
        assertThat(shop.number("select count(*) from line")).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pendingChangeOfACollectionFailsOnlyIfTheRivalChangedIt(boolean replaces) {
        Runnable change = () -> {
            Cart cart = cart();
            cart.tags = replaces ? new ArrayList<>(cart.tags) : cart.tags;
            cart.tags.add("mine");
        };

        shop.inTransaction(() -> {
            change.run();
            acquireHandle();
        });
        assertConflict(() -> {
            change.run();
            shop.rival(Cart.class, 0, other -> other.tags.add("big"));
            acquireHandle();
        });

        shop.rival(Cart.class, 0, cart -> assertThat(cart.tags).containsExactlyInAnyOrder("red", "mine", "big"));
    }

    @Test
    void deletedRowFailsOnlyACallThatWritesIt() {
        shop.inTransaction(() -> {
            item("ink");
            shop.rival(session -> session.remove(session.find(Item.class, "ink")));
            acquireHandle();
            item("pen").pieces--;
        });
        assertConflict(() -> {
            Item filler = item("filler0");
            shop.rival(session -> session.remove(session.find(Item.class, "filler0")));
            acquireHandle();
            filler.pieces--;
        });

        assertThat(pens()).isEqualTo(9);
    }

    @Test
    void rowThatARestrictionHidesIsNotOverwritten() {
        assertStaleWriteFails(
                () -> entities.find(Coupon.class, 0),
                () -> shop.rival(Coupon.class, 0, other -> other.active = false),
                coupon -> coupon.uses++);
        shop.inView(() -> {
            Coupon coupon = (Coupon) entities.createNativeQuery("select * from coupon", Coupon.class)
                    .getSingleResult();
            acquireHandle();
            shop.inTransaction(() -> coupon.uses += 5);
        });

        assertThat(shop.number("select uses from coupon where not active")).isEqualTo(5);
    }

    @Test
    void columnThatADynamicUpdateLeftOutIsReloaded() {
        shop.rival(session -> session.persist(new Ticket()));
        shop.inTransaction(() -> {
            Ticket ticket = entities.find(Ticket.class, 0);
            shop.rival(Ticket.class, 0, other -> other.seats++);
            ticket.state = "open";
            entities.flush();

            acquireHandle();
            ticket.seats++;
        });

        assertThat(shop.number("select seats from ticket")).isEqualTo(2);
    }

    @Test
    void columnDefaultOfThisTransactionIsNoConflict() {
        shop.inTransaction(() -> {
            Ticket ticket = new Ticket();
            entities.persist(ticket);
            entities.flush();
            ticket.state = "paid";

            acquireHandle();
        });

        assertThat(shop.number("select count(*) from ticket where state = 'paid'"))
                .isOne();
    }

    @Test
    void columnDefaultOfAnEarlierTransactionIsNoConflict() {
        shop.inView(() -> {
            Ticket ticket = new Ticket();
            shop.inTransaction(() -> entities.persist(ticket));

            acquireFor();
            shop.inTransaction(() -> ticket.seats++);
        });

        assertThat(shop.number("select seats from ticket where state = 'new'")).isOne();
    }

    @Test
    void handleRefreshesALargeSessionWithOneQueryAndStopsInALoop() {
        shop.inTransaction(() -> {
            Item pen = item("pen");
            loadMany();
            rivalTakesPen();
            shop.statements.clear();

            acquireHandle();
            assertThat(shop.statements).hasSize(1);
            assertThat(pen.pieces).isEqualTo(9);

            IntStream.range(0, 100).forEach(i -> acquireHandle());
            assertThat(shop.statements).hasSize(32);
            rivalTakesPen();
            acquireHandle();
            item("pen").pieces--;
        });

        assertThat(pens()).isEqualTo(7);
    }

    @Test
    void entityThatIsNotReadAgainDoesNotOverwriteChanges() {
        assertStaleWriteFails(() -> item("pen"), this::rivalTakesPen, pen -> pen.pieces--);
        assertStaleWriteFails(() -> item("pen"), this::rivalTakesPen, pen -> pen.label = "blue");
        assertStaleWriteFails(
                () -> item("ink"), () -> shop.rival(Item.class, "ink", ink -> ink.pieces++), entities::remove);
        assertStaleWriteFails(
                this::cart, () -> shop.rival(Cart.class, 0, cart -> cart.address.city = "Rome"), cart -> cart.total++);
        assertStaleWriteFails(
                this::cart, () -> shop.rival(Cart.class, 0, cart -> cart.favorite = null), cart -> cart.total++);
        assertStaleWriteFails(
                () -> {
                    Hibernate.initialize(cart().tags);
                    return cart().tags;
                },
                () -> shop.rival(Cart.class, 0, cart -> cart.tags.add("big")),
                tags -> tags.add("new"));

        assertThat(pens()).isEqualTo(8);
    }

    @Test
    void entityThatIsNotReadAgainIsWrittenIfNoRivalChangedIt() {
        shop.inView(() -> {
            Item pen = item("pen");
            Cart cart = cart();
            List.of(cart.tags, cart.parcels, cart.address.phones).forEach(Hibernate::initialize);
            item("ink");
            shop.rival(Item.class, "ink", ink -> ink.pieces++);
            for (int i = 0; i < 3; i++) {
                acquireFor();
                shop.inTransaction(() -> {
                    pen.pieces--;
                    pen.price = new BigDecimal("1.005");
                    pen.changed = Instant.ofEpochSecond(pen.pieces, 123_456_789);
                    cart.total++;
                    cart.tags.add("more");
                    entities.flush();
                    cart.tags.add("again");
                });
            }
        });

        assertThat(pens()).isEqualTo(7);
        assertThat(shop.number("select count(*) from cart_tags")).isEqualTo(7);
    }

    private static <T> void assertStaleWriteFails(Supplier<T> load, Runnable rival, Consumer<T> write) {
        assertConflict(() -> {
            T earlier = load.get();
            rival.run();
            acquireFor();
            write.accept(earlier);
        });
    }

    private static void assertConflict(Runnable transaction) {
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> shop.inTransaction(transaction));
    }

    private void loadMany() {
        assertThat(entities.createQuery("from item where sku like 'filler%'", Item.class)
                        .getResultList())
                .hasSize(40);
    }

    private void rivalTakesPen() {
        shop.rival(Item.class, "pen", pen -> pen.pieces--);
    }

    private Item item(String sku) {
        return entities.find(Item.class, sku);
    }

    private Cart cart() {
        return entities.find(Cart.class, 0);
    }

    private static int pens() {
        return shop.number("select pieces from item where sku = 'pen'");
    }
}
