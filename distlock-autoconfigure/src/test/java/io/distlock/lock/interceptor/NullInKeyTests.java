package io.distlock.lock.interceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockContext;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class NullInKeyTests {

    private static final String TAG = LockProblem.NULL_IN_KEY.tag();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(DistlockAutoConfiguration.class, DistlockAdviceAutoConfiguration.class))
            .withPropertyValues("distlock.store=memory")
            .withBean(Users.class);

    @Test
    void concatenatedNullWarnsOnceAndKeepsItsKey(CapturedOutput output) {
        runner.run(context -> {
            Users users = context.getBean(Users.class);
            Form form = new Form(null);

            assertThat(users.register(form)).containsExactly("user:null");
            assertThat(form.reads).isOne();
            users.register(form);
        });

        assertThat(output).containsOnlyOnce(TAG).contains("'user:' + #form.phone", "Users.register");
    }

    @Test
    void leadingNullInOneOfSeveralKeysWarns(CapturedOutput output) {
        runner.run(context ->
                assertThat(context.getBean(Users.class).several(new Form(null))).containsExactly("null:sms"));

        assertThat(output).containsOnlyOnce(TAG);
    }

    @Test
    void textNullAndHandledNullsAreSilent(CapturedOutput output) {
        runner.run(context -> {
            Users users = context.getBean(Users.class);

            assertThat(users.register(new Form("null"))).containsExactly("user:null");
            assertThat(users.withDefault(new Form(null))).containsExactly("user:null");
            assertThat(users.withMethod(new Form(null))).containsExactly("user:guest");
        });

        assertThat(output).doesNotContain(TAG);
    }

    @Test
    void problemCanBeRejected() {
        runner.withPropertyValues("distlock.diagnostics.reject=lock.null-in-key")
                .run(context -> assertThatThrownBy(
                                () -> context.getBean(Users.class).register(new Form(null)))
                        .hasMessageEndingWith(TAG));
    }

    public static final class Form {

        private final @Nullable String phone;
        private int reads;

        Form(@Nullable String phone) {
            this.phone = phone;
        }

        public @Nullable String getPhone() {
            reads++;
            return phone;
        }

        public String orGuest(@Nullable String value) {
            return Objects.requireNonNullElse(value, "guest");
        }
    }

    static class Users {

        @DistributedLock(name = "user", key = "'user:' + #form.phone")
        public List<String> register(Form form) {
            return heldKey();
        }

        @DistributedLock(name = "user", keys = "{#form.phone + ':sms'}")
        public List<String> several(Form form) {
            return heldKey();
        }

        @DistributedLock(name = "user", key = "'user:' + (#form.phone ?: 'null')")
        public List<String> withDefault(Form form) {
            return heldKey();
        }

        @DistributedLock(name = "user", key = "'user:' + #form.orGuest(#form.phone)")
        public List<String> withMethod(Form form) {
            return heldKey();
        }

        private static List<String> heldKey() {
            return LockContext.current().handles().get(0).key().keyParts();
        }
    }
}
