package example;

import io.distlock.txn.DistributedTransaction;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Returns the status, the content type and the body that the stock service sends, without the timestamp of an error. */
@RestController
class DispatchCalls {

    private final RestClient stock;

    DispatchCalls(RestClient.Builder builder, @Value("${stock.url}") String url) {
        this.stock = builder.baseUrl(url).build();
    }

    @GetMapping("/alone/{kind}")
    public String alone(@PathVariable String kind) {
        return call(kind, "alone-" + kind);
    }

    @GetMapping("/branch/{kind}")
    @DistributedTransaction(rollbackOnBranchFailure = false) // it returns an error status instead of throwing
    public String asBranch(@PathVariable String kind) {
        return call(kind, "branch-" + kind);
    }

    private String call(String kind, String id) {
        return stock.post()
                .uri("/dispatches/{kind}?id={id}", kind, id)
                .exchange((request, response) -> "%d %s %s".formatted(
                        response.getStatusCode().value(),
                        response.getHeaders().getContentType(),
                        response.bodyTo(String.class).replaceFirst("\"timestamp\":\"[^\"]*\"", "")));
    }
}
