package io.distlock.lock.interceptor.session;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.JoinTable;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.annotations.Any;
import org.hibernate.annotations.AnyDiscriminatorValue;
import org.hibernate.annotations.AnyKeyJavaClass;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.hibernate.type.SqlTypes;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A persistence unit with the mappings that applications use. The module for Spring Boot 3.5 runs this package with Hibernate 6. */
final class Shop implements AutoCloseable {

    static final SessionCaches CACHES = new SessionCaches(new DefaultListableBeanFactory());

    final Queue<String> statements = new ConcurrentLinkedQueue<>();
    final EntityManagerFactory factory;
    final EntityManager entities;
    final JpaTransactionManager transactions;
    final JdbcTemplate jdbc;

    Shop(DataSource dataSource, Map<String, Object> settings, Class<?>... types) {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(dataSource);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(
                PersistenceManagedTypes.of(Stream.of(types).map(Class::getName).toArray(String[]::new)));
        jpa.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create"));
        jpa.setJpaPropertyMap(Map.of("hibernate.session_factory.statement_inspector", (StatementInspector) sql -> {
            statements.add(sql);
            return sql;
        }));
        jpa.setJpaPropertyMap(settings);
        jpa.afterPropertiesSet();
        factory = jpa.getObject();
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        transactions = new JpaTransactionManager(factory);
        jdbc = new JdbcTemplate(dataSource);
    }

    /** Does what the acquisition of a handle does, which is then held until the session ends. */
    static void acquireHandle() {
        CACHES.acquired(() -> true);
        CACHES.refreshAll();
    }

    /** Does what the lock of a method with these arguments does. */
    static void acquireFor(Object... arguments) {
        CACHES.acquired(() -> true);
        CACHES.refreshArguments(arguments);
    }

    /** Binds a session as open-in-view does. */
    void inView(Runnable handler) {
        try (EntityManager session = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(session));
            try {
                handler.run();
            } finally {
                TransactionSynchronizationManager.unbindResource(factory);
            }
        }
    }

    void inTransaction(Runnable work) {
        new TransactionTemplate(transactions).executeWithoutResult(status -> work.run());
    }

    /** Commits a change in a session of its own, as the previous holder of a lock does. */
    void rival(Consumer<EntityManager> change) {
        try (EntityManager session = factory.createEntityManager()) {
            session.getTransaction().begin();
            change.accept(session);
            session.getTransaction().commit();
        }
    }

    <T> void rival(Class<T> type, Object id, Consumer<T> change) {
        rival(session -> change.accept(session.find(type, id)));
    }

    int number(String query) {
        return jdbc.queryForObject(query, Integer.class);
    }

    @Override
    public void close() {
        factory.close();
    }

    @Entity(name = "item")
    static class Item {
        @Id
        String sku;

        int pieces;
        String label;

        @Column(precision = 10, scale = 2)
        BigDecimal price;

        Instant changed;

        Item() {}

        Item(String sku) {
            this.sku = sku;
            this.pieces = 10;
        }

        int pieces() {
            return pieces;
        }
    }

    @Entity(name = "account")
    static class Account {
        @Id
        int id;

        int balance;
        String holder;

        @Version
        int version;
    }

    @Entity(name = "ticket")
    @DynamicInsert
    @DynamicUpdate
    static class Ticket {
        @Id
        int id;

        @ColumnDefault("'new'")
        String state;

        int seats;
    }

    @Entity(name = "coupon")
    @SQLRestriction("active = true")
    static class Coupon {
        @Id
        int id;

        boolean active = true;
        int uses;
    }

    @Entity(name = "article")
    static class Article {
        @Id
        int id;

        int views;

        @Lob
        String body;
    }

    @Entity(name = "vehicle")
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Vehicle {
        @Id
        int id;

        int trips;
    }

    @Entity(name = "truck")
    static class Truck extends Vehicle {
        int cargo;
    }

    record SlotId(int shelf, int place) implements Serializable {}

    @Entity(name = "slot")
    @IdClass(SlotId.class)
    static class Slot {
        @Id
        int shelf;

        @Id
        int place;

        int pieces;
    }

    @Entity(name = "customer")
    static class Customer {
        @Id
        int id;

        @Column(unique = true)
        String code;
    }

    @Entity(name = "cart")
    static class Cart {
        @Id
        int id;

        int total;

        @Formula("total * 2")
        int doubled;

        @ManyToOne(fetch = FetchType.LAZY)
        Item favorite;

        @ManyToOne
        @JoinColumn(referencedColumnName = "code")
        Customer customer;

        @ManyToOne
        @JoinTable(name = "cart_gift")
        Item gift;

        @ManyToOne
        Slot slot;

        @ManyToOne(fetch = FetchType.LAZY)
        Coupon coupon;

        @Any
        @AnyKeyJavaClass(Integer.class)
        @AnyDiscriminatorValue(discriminator = "customer", entity = Customer.class)
        @Column(name = "payer_type")
        @JoinColumn(name = "payer_id")
        Object payer;

        @OneToOne(mappedBy = "cart")
        Invoice invoice;

        @Embedded
        Address address;

        @Embedded
        Size size;

        @Convert(converter = NotesConverter.class)
        Notes notes;

        @JdbcTypeCode(SqlTypes.JSON)
        Options options;

        @OneToMany(mappedBy = "cart", cascade = CascadeType.ALL, orphanRemoval = true)
        List<Line> lines = new ArrayList<>();

        @OneToMany(cascade = CascadeType.ALL)
        @JoinColumn(name = "cart_id", nullable = false)
        List<Remark> remarks = new ArrayList<>();

        @ElementCollection
        List<String> tags = new ArrayList<>();

        @ElementCollection
        @OrderColumn
        List<String> steps = new ArrayList<>();

        @ElementCollection
        Map<String, Integer> counts = new HashMap<>();

        @ElementCollection
        Set<Parcel> parcels = new HashSet<>();
    }

    @Entity(name = "invoice")
    static class Invoice {
        @Id
        int id;

        @MapsId
        @OneToOne
        Cart cart;

        int amount;
    }

    @Entity(name = "line")
    static class Line {
        @Id
        int id;

        int quantity;

        @ManyToOne(fetch = FetchType.LAZY)
        Cart cart;

        static void add(Cart cart, int id) {
            Line line = new Line();
            line.id = id;
            line.cart = cart;
            cart.lines.add(line);
        }
    }

    @Entity(name = "remark")
    static class Remark {
        @Id
        int id;

        int likes;
    }

    @Embeddable
    static class Address {
        String city;

        @ManyToOne(fetch = FetchType.LAZY)
        Item sample;

        @ElementCollection
        List<String> phones = new ArrayList<>();
    }

    @Embeddable
    record Size(Integer width, Integer height) {}

    /** Has no equals method, so Hibernate rewrites a set of them in each flush. */
    @Embeddable
    static class Parcel {
        int grams;

        Parcel() {}

        Parcel(int grams) {
            this.grams = grams;
        }
    }

    /** Has no equals method, so Hibernate updates its owner in each flush. */
    static class Notes {
        final List<String> words = new ArrayList<>();
    }

    static class NotesConverter implements AttributeConverter<Notes, String> {

        @Override
        public String convertToDatabaseColumn(Notes notes) {
            return notes == null ? null : String.join(" ", notes.words);
        }

        @Override
        public Notes convertToEntityAttribute(String text) {
            Notes notes = new Notes();
            if (text != null && !text.isEmpty()) {
                notes.words.addAll(Arrays.asList(text.split(" ", -1)));
            }
            return notes;
        }
    }

    /** Has no equals method either. */
    public static class Options implements Serializable {
        private static final long serialVersionUID = 1;

        public int limit;
    }
}
