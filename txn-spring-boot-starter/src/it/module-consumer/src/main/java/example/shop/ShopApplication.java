package example.shop;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;

/** Has a cache manager whose private field distlock must copy to its proxy. */
@EnableAutoConfiguration
public class ShopApplication {

    @Bean
    public CacheManager cacheManager() {
        return new RegionalCacheManager("north");
    }

    /** A cache manager with state of its own. */
    public static class RegionalCacheManager extends ConcurrentMapCacheManager {

        private final String region;

        public RegionalCacheManager(String region) {
            this.region = region;
        }

        public String region() {
            return region;
        }
    }
}
