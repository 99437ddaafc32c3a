package example;

import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The work of either service: it writes one row, and reports its setup. */
@Service
class Work {

    private final Book book;
    private final ApplicationContext context;

    Work(Book book, ApplicationContext context) {
        this.book = book;
        this.context = context;
    }

    @Transactional
    public Map<String, String> write(String service, String id) {
        Map<String, String> facts = new HashMap<>();
        facts.put(service + ".data", book.write(id));
        facts.put(service + ".thread", Thread.currentThread().toString());
        var server = ((WebServerApplicationContext) context).getWebServer();
        facts.put(service + ".server", server.getClass().getSimpleName());
        return facts;
    }
}
