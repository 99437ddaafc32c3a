package io.distlock.txn.autoconfigure.endpoint;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.gson.annotations.JsonAdapter;
import io.distlock.spring.GsonEndpointSerializer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * Answer to a forced resolution.
 *
 * @param branch that was to be settled; null for a whole transaction, as is the participant
 * @param outcome that was ordered
 * @param result what stands now
 * @param note what the result does not say
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonAdapter(GsonEndpointSerializer.class)
record ForcedResolution(
        String id,
        @Nullable String branch,
        @Nullable String participant,
        String outcome,
        String reason,
        String result,
        @Nullable String note)
        implements OperationResponseBody {}
