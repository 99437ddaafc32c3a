package io.distlock.txn.autoconfigure.xa;

import java.lang.reflect.Method;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.sql.XADataSource;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Sets JDBC driver properties on an {@code XADataSource}, for which JDBC has no standard way. Confined to one thread. */
final class DriverProperties {

    private final XADataSource target;
    private final Map<String, String> explicit = new HashMap<>();
    private String url;

    /**
     * Creates them for a configured data source.
     *
     * @param url as it was set, because drivers return it masked or with their defaults
     * @param explicit the other properties that were set. They and the parameters of the URL take precedence
     */
    DriverProperties(XADataSource target, String url, Map<String, String> explicit) {
        this.target = target;
        this.url = url;
        for (String parameter : url.split("[?&;]", -1)) {
            String[] pair = parameter.split("=", 2);
            if (pair.length == 2) {
                this.explicit.put(normalized(pair[0]), pair[1]);
            }
        }
        explicit.forEach((name, value) -> this.explicit.put(normalized(name), value));
    }

    /** Applies the properties, and returns the sorted names of those that did not take effect. */
    List<String> apply(Map<?, ?> properties) {
        List<String> ignored = new ArrayList<>();
        properties.forEach((key, value) -> {
            String name = String.valueOf(key);
            String present = explicit.get(normalized(name));
            if (!(present == null ? set(name, String.valueOf(value)) : present.equals(String.valueOf(value)))) {
                ignored.add(name);
            }
        });
        return ignored.stream().sorted().toList();
    }

    private boolean set(String name, String value) {
        String driver = target.getClass().getName();
        try {
            if (driver.startsWith("org.postgresql.")) {
                Method setter = ClassUtils.getMethod(target.getClass(), "setProperty", String.class, String.class);
                ReflectionUtils.invokeMethod(setter, target, name, value);
            } else if (driver.startsWith("com.mysql.")) {
                addToUrl(name, URLEncoder.encode(value, StandardCharsets.UTF_8));
            } else if (driver.startsWith("org.mariadb.") && !value.contains("&")) {
                addToUrl(name, value); // this driver does not decode its URL
            } else {
                new BeanWrapperImpl(target).setPropertyValue(name, value);
            }
            return true;
        } catch (RuntimeException rejected) {
            return false; // its message may contain the value, which can be a password
        }
    }

    private void addToUrl(String name, String value) {
        String extended = url + (url.contains("?") ? "&" : "?") + name + "=" + value;
        new BeanWrapperImpl(target).setPropertyValue("url", extended);
        url = extended;
    }

    private static String normalized(String name) {
        return name.replace("-", "").toLowerCase(Locale.ROOT);
    }
}
