package example;

import io.distlock.txn.DistributedTransaction;
import java.util.Map;
import org.springframework.context.ApplicationContext;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class Orders {

    private final Work work;
    private final ApplicationContext context;

    Orders(Work work, ApplicationContext context) {
        this.work = work;
        this.context = context;
    }

    @DistributedTransaction
    @Transactional
    public Receipt place(String client, String id, String authorization) {
        return placeWithoutTransaction(client, id, authorization);
    }

    public Receipt placeWithoutTransaction(String client, String id, String authorization) {
        Map<String, String> facts = work.write("order", id);
        Receipt taken = context.getBean(client, StockClient.class).take(new Item(id), authorization);
        facts.putAll(taken.facts());
        if (id.endsWith("declined")) {
            throw new DeclinedException();
        }
        return new Receipt(facts);
    }
}
