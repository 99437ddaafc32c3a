package io.distlock.generated;

import io.distlock.generated.Entities.Account;
import io.distlock.generated.Entities.Product;
import io.distlock.generated.Options.Ids;
import io.distlock.generated.Options.Incrementer;
import io.distlock.generated.Options.Part;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.support.incrementer.DataFieldMaxValueIncrementer;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

/** The operations that use JPA and ID generators. Confined to one thread at a time. */
final class EntityWork {

    private static final String REJECTED = "rejected ";

    final List<String> issuedIds = new ArrayList<>();

    /** Lets the next request use the same ID generators. */
    final List<Consumer<EntityWork>> allocations = new ArrayList<>();

    private final BeanFactory beans;
    private final Journal journal;
    private final EntityManagerFactory factory;
    private final EntityManager entities;

    EntityWork(BeanFactory beans, Journal journal) {
        this.beans = beans;
        this.journal = journal;
        this.factory = beans.getBean(EntityManagerFactory.class);
        this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    }

    /** Uses a whole block of IDs, so that the generator fetches one regardless of earlier programs. */
    void persist(Ids ids) {
        allocations.add(next -> next.persist(ids));
        for (int i = 0; i < Entities.ALLOCATION_SIZE; i++) {
            Object entity = Entities.create(ids, journal.label());
            entities.persist(entity);
            issuedIds.add(ids + " " + factory.getPersistenceUnitUtil().getIdentifier(entity));
        }
    }

    void nextNumbers(Incrementer kind) {
        allocations.add(next -> next.nextNumbers(kind));
        DataFieldMaxValueIncrementer incrementer = kind == Incrementer.BEAN
                ? beans.getBean(DataFieldMaxValueIncrementer.class)
                : beans.getBean(Beans.Numbers.class).own();
        for (int i = 0; i < Entities.ALLOCATION_SIZE; i++) {
            issuedIds.add(kind + " " + incrementer.nextLongValue());
        }
    }

    /** Ignores a rejected change, which an initiator stores by design. The comparison of rows still requires its warning. */
    void findAccount() {
        Account account = account();
        journal.result("finds the account of " + account.home);
        journal.saw(Journal.labelsIn(account.history).stream()
                .filter(label -> !label.startsWith(REJECTED))
                .toList());
    }

    void changeAccount() {
        account().history += journal.label() + Journal.SEPARATOR;
    }

    void changeAccountInVain() {
        account().history += REJECTED + journal.label() + Journal.SEPARATOR;
    }

    void findProduct() {
        journal.saw(Product.of(entities).labels());
    }

    void changeProduct(Part part) {
        Product product = Product.of(entities);
        switch (part) {
            case ENTITY -> product.history += journal.label() + Journal.SEPARATOR;
            case COLLECTION -> product.tags.add(journal.label());
        }
    }

    private Account account() {
        return entities.createQuery("SELECT a FROM account a", Account.class).getSingleResult();
    }
}
