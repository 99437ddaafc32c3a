package io.distlock.txn.autoconfigure.http.feign;

import feign.Capability;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.DeclaredBeans;
import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import io.distlock.txn.autoconfigure.http.breaker.BreakerRuns;
import java.util.Optional;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.openfeign.FeignBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.util.function.SingletonSupplier;

/** Propagates transactions through {@code @FeignClient} interfaces, and clients that are built from Feign's beans. */
@AutoConfiguration(after = HttpBranchAutoConfiguration.class)
@ConditionalOnClass({Capability.class, FeignBuilderCustomizer.class})
@ConditionalOnBean(BranchCaller.class)
public final class HttpBranchFeignAutoConfiguration {

    /** Unlike a {@code Capability} bean, a customizer also reaches clients that do not inherit the parent configuration. */
    @Bean
    @RegisterReflection(classes = BranchCapability.class, memberCategories = MemberCategory.INVOKE_PUBLIC_METHODS)
    FeignBuilderCustomizer httpBranchFeignCustomizer(FeignBranches branches) {
        BranchCapability capability = new BranchCapability(branches);
        return builder -> builder.addCapability(capability);
    }

    @Bean
    FeignBranches httpBranchFeignBranches(BranchCaller caller, Optional<BreakerRuns> breakers) {
        return new FeignBranches(caller, breakers);
    }

    @Bean
    static FeignBeans httpBranchFeignBeans(
            ObjectProvider<FeignBranches> branches, ConfigurableListableBeanFactory beans) {
        return new FeignBeans(SingletonSupplier.of(() -> branches.getObject())::obtain, new DeclaredBeans(beans));
    }
}
