package io.distlock.txn.requests

import io.distlock.devservers.FreePorts
import io.distlock.devservers.PostgresNode
import io.distlock.diagnostics.catalog.IdempotencyProblem
import io.distlock.txn.Idempotent
import java.net.URI
import java.net.http.HttpClient
import java.net.http.HttpRequest
import java.net.http.HttpResponse
import java.security.Principal
import java.util.UUID
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestInstance
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.boot.WebApplicationType
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.builder.SpringApplicationBuilder
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Configuration
import org.springframework.transaction.annotation.Transactional
import org.springframework.web.bind.annotation.ExceptionHandler
import org.springframework.web.bind.annotation.PostMapping
import org.springframework.web.bind.annotation.RequestBody
import org.springframework.web.bind.annotation.RestController
import org.springframework.web.reactive.function.server.ServerResponse
import org.springframework.web.reactive.function.server.awaitBody
import org.springframework.web.reactive.function.server.bodyValueAndAwait
import org.springframework.web.reactive.function.server.coRouter
import org.springframework.web.server.WebFilter
import reactor.core.publisher.Hooks
import reactor.core.publisher.Mono

/** Handlers on Netty call an idempotent method, and a filter of the application authenticates their users. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReactiveUsersIT {
    private val database = PostgresNode.start().also { it.createDatabase("invoices") }
    private val port = FreePorts.next()
    private val client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()
    private val context = SpringApplicationBuilder(Application::class.java, Invoices::class.java, Handlers::class.java)
        .web(WebApplicationType.REACTIVE)
        .properties(
            "spring.application.name=invoices",
            "server.address=127.0.0.1",
            "server.port=$port",
            "spring.datasource.url=${database.jdbcUrl("invoices")}",
            "spring.datasource.username=${database.username()}",
            "spring.autoconfigure.exclude=org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration",
            "spring.reactor.context-propagation=auto",
            "spring.threads.virtual.enabled=${Runtime.version().feature() >= 21}",
            "distlock.store=memory",
            "distlock.initialize-schema=always",
            "distlock.txn.services=invoices",
            "distlock.txn.secret=0123456789abcdef0123456789abcdef",
            "distlock.txn.idempotency.enabled=true",
        )
        .run()

    @AfterAll
    fun stop() {
        context.close()
        database.close()
        Hooks.disableAutomaticContextPropagation()
    }

    @ParameterizedTest
    @ValueSource(strings = ["/blocking", "/suspending", "/dispatched"])
    fun onlyTheSameUserGetsTheResult(path: String) {
        val first = post(path, "ann")

        assertThat(first.statusCode()).isEqualTo(200)
        assertThat(first.body()).startsWith("invoice")
        assertThat(post(path, "bob").statusCode()).isEqualTo(422)
        assertThat(post(path, "ann").body()).isEqualTo(first.body())
    }

    /** Spring propagates the context to the coroutines of annotated handlers only. */
    @ParameterizedTest
    @ValueSource(strings = ["/detached", "/routed"])
    fun coroutineWithoutTheContextGetsNoStoredResult(path: String) {
        assertThat(post(path, "ann").body()).startsWith("invoice")

        assertThat(post(path, "bob").body()).contains(IdempotencyProblem.UNKNOWN_USER.tag())
    }

    @Test
    fun userIsReadBeforeAnIncomingCallReturnsToItsThread() {
        val filters = context.getBeanProvider(WebFilter::class.java).orderedStream().toList()

        assertThat(filters.takeLast(3))
            .isEqualTo(listOf("login", "idempotentReactiveUserFilter", "httpBranchThreadFilter").map { context.getBean(it) })
    }

    /** The body is the key. */
    private fun post(path: String, user: String): HttpResponse<String> = client.send(
        HttpRequest.newBuilder(URI("http://127.0.0.1:$port$path"))
            .header("User", user)
            .POST(HttpRequest.BodyPublishers.ofString(path))
            .build(),
        HttpResponse.BodyHandlers.ofString(),
    )

    open class Invoices {
        @Idempotent(key = "#id")
        @Transactional
        open fun issue(id: String): String = "invoice ${UUID.randomUUID()}"
    }

    @RestController
    class Handlers(private val invoices: Invoices) {
        @PostMapping("/blocking")
        fun blocking(@RequestBody id: String) = invoices.issue(id)

        @PostMapping("/suspending")
        suspend fun suspending(@RequestBody id: String) = invoices.issue(id)

        @PostMapping("/dispatched")
        suspend fun dispatched(@RequestBody id: String) = withContext(Dispatchers.IO) { invoices.issue(id) }

        @PostMapping("/detached")
        suspend fun detached(@RequestBody id: String) = CoroutineScope(Dispatchers.IO).async { invoices.issue(id) }.await()

        @ExceptionHandler
        fun rejected(failure: IllegalArgumentException) = failure.message
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    class Application {
        @Bean
        fun login() = WebFilter { exchange, chain ->
            val user = Principal { exchange.request.headers.getFirst("User") }
            chain.filter(exchange.mutate().principal(Mono.just(user)).build())
        }

        @Bean
        fun routes(invoices: Invoices) = coRouter {
            POST("/routed") { request ->
                val id = request.awaitBody<String>()
                try {
                    ServerResponse.ok().bodyValueAndAwait(withContext(Dispatchers.IO) { invoices.issue(id) })
                } catch (failure: IllegalArgumentException) {
                    ServerResponse.status(500).bodyValueAndAwait(failure.message.orEmpty())
                }
            }
        }
    }
}
