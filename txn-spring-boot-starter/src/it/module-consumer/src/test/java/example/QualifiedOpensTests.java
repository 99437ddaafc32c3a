package example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import example.shop.ShopApplication;
import org.junit.jupiter.api.Test;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.SpringApplication;
import org.springframework.cache.CacheManager;

class QualifiedOpensTests {

    @Test
    void cacheManagerThatIsOpenToTheStarterIsTracked() {
        assertTrue(ShopApplication.class.getModule().isNamed());

        try (var context = SpringApplication.run(
                ShopApplication.class, "--distlock.txn.log.type=memory", "--distlock.txn.log.memory.allowed=true")) {
            assertTrue(AopUtils.isAopProxy(context.getBean(CacheManager.class)));
        }
    }
}
