package io.distlock.txn.autoconfigure.endpoint;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.gson.annotations.JsonAdapter;
import io.distlock.spring.GsonEndpointSerializer;
import java.util.Map;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * One transaction.
 *
 * @param errors why a log or participant could not be queried, so that the decision or branches may be missing
 */
@JsonAdapter(GsonEndpointSerializer.class)
record TransactionResponse(
        @JsonUnwrapped TransactionView transaction,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> errors)
        implements OperationResponseBody {}
