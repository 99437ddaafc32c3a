package io.distlock.txn.autoconfigure.http;

import io.distlock.txn.autoconfigure.ServiceList;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if {@code distlock.txn.http.enabled} is true, which is its default if services are listed. */
final class OnRemoteBranchesCondition extends SpringBootCondition {

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return ServiceList.areReachable(context.getEnvironment())
                ? ConditionOutcome.match("remote branches are enabled")
                : ConditionOutcome.noMatch(
                        "distlock.txn.http.enabled is false, or neither it nor distlock.txn.services is set");
    }
}
