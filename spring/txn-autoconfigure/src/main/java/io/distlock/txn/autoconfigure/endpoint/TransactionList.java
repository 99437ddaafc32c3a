package io.distlock.txn.autoconfigure.endpoint;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.gson.annotations.JsonAdapter;
import io.distlock.spring.GsonEndpointSerializer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * The unfinished transactions that this process can see, and its recent outcomes.
 *
 * @param service the name of this service
 * @param errors why a log or participant could not be queried
 * @param partial whether transactions or branches may be missing, because of the limit or an error
 * @param readOnly how to enable write operations; null if they are enabled
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonAdapter(GsonEndpointSerializer.class)
record TransactionList(
        String service,
        List<TransactionView> transactions,
        List<OutcomeView> recent,
        Map<String, String> errors,
        boolean partial,
        @Nullable String readOnly)
        implements OperationResponseBody {}
