package io.distlock.txn.handlers

import io.distlock.devservers.FreePorts
import io.distlock.devservers.PostgresNode
import io.distlock.kotlin.eventually
import io.distlock.txn.DistributedTransaction
import java.nio.file.Path
import org.springframework.beans.factory.annotation.Qualifier
import org.springframework.boot.WebApplicationType
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.builder.SpringApplicationBuilder
import org.springframework.context.ConfigurableApplicationContext
import org.springframework.context.annotation.Configuration
import org.springframework.core.task.AsyncTaskExecutor
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.web.client.RestClient
import org.springframework.web.reactive.config.BlockingExecutionConfigurer
import org.springframework.web.reactive.config.WebFluxConfigurer

/** The ways to run the called service. */
enum class Server(val type: WebApplicationType) {
    MVC(WebApplicationType.SERVLET),
    NETTY(WebApplicationType.REACTIVE),

    /** Runs blocking handlers on an executor: that of Spring Boot's virtual threads if the JDK has them, or else [BlockingHandlers]. */
    EXECUTOR(WebApplicationType.REACTIVE),
    ;

    val service = name.lowercase()
}

/** The manual's remedy for a handler that moves blocking work to another thread. */
@Configuration(proxyBeanMethods = false)
class BlockingHandlers(@param:Qualifier("applicationTaskExecutor") private val executor: AsyncTaskExecutor) : WebFluxConfigurer {
    override fun configureBlockingExecution(configurer: BlockingExecutionConfigurer) {
        configurer.setExecutor(executor)
    }
}

open class Orders {
    @DistributedTransaction
    open fun <T> place(work: () -> T): T = work()
}

/** An order service, and a stock service on each [Server]. Each has its own PostgreSQL database, and distlock's default settings except for [settings]. */
class Shop(private val uploads: Path, private vararg val settings: String) : AutoCloseable {
    private val database = PostgresNode.start()
    private val ports = (Server.entries.map { it.service } + "order").associateWith { FreePorts.next() }
    private val stock = Server.entries.associateWith(::startStock)
    private val order = start("order", WebApplicationType.SERVLET, listOf(Orders::class.java))

    val client: RestClient = order.getBean(RestClient.Builder::class.java).build()

    fun url(server: Server) = "http://127.0.0.1:${ports[server.service]}"

    fun context(server: Server) = stock.getValue(server)

    fun <T> inTransaction(work: () -> T): T = order.getBean(Orders::class.java).place(work)

    /** Waits until no branch is prepared. Returns the thread that wrote a committed row, or null without one. */
    fun writerOf(server: Server, id: String): String? {
        eventually { database.preparedTransactions() == 0L }
        return jdbc(context(server)).queryForList("SELECT thread FROM taken WHERE id = ?", String::class.java, id).singleOrNull()
    }

    override fun close() {
        order.close()
        stock.values.forEach { it.close() }
        database.close()
    }

    private fun startStock(server: Server): ConfigurableApplicationContext {
        val hasVirtualThreads = server == Server.EXECUTOR && Runtime.version().feature() >= 21
        val beans = listOfNotNull(
            Stock::class.java,
            Handlers::class.java,
            if (server == Server.MVC) ServletHandlers::class.java else ReactiveHandlers::class.java,
            ModelHandlers::class.java.takeIf { server != Server.MVC },
            ModelHandlers.Audited::class.java.takeIf { server != Server.MVC },
            ModelHandlers.Audit::class.java.takeIf { server != Server.MVC },
            BlockingHandlers::class.java.takeIf { server == Server.EXECUTOR && !hasVirtualThreads },
        )
        return start(server.service, server.type, beans, "spring.threads.virtual.enabled=$hasVirtualThreads")
            .also { jdbc(it).execute("CREATE TABLE taken (id VARCHAR(50) PRIMARY KEY, thread VARCHAR(100))") }
    }

    private fun start(
        service: String,
        type: WebApplicationType,
        beans: List<Class<*>>,
        vararg properties: String,
    ): ConfigurableApplicationContext {
        database.createDatabase("${service}_db")
        return SpringApplicationBuilder(Application::class.java, *beans.toTypedArray())
            .web(type)
            .properties(
                "spring.application.name=$service",
                "server.port=${ports[service]}",
                "spring.datasource.url=${database.jdbcUrl("${service}_db")}",
                "spring.datasource.username=${database.username()}",
                "spring.autoconfigure.exclude=org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration",
                "spring.http.codecs.max-in-memory-size=${CODEC_BYTES_MAX}B",
                "spring.webflux.multipart.file-storage-directory=$uploads",
                "distlock.store=memory",
                "distlock.initialize-schema=always",
                "distlock.txn.services=${ports.keys.joinToString()}",
                "distlock.txn.secret=0123456789abcdef0123456789abcdef",
                *ports.map { (name, port) -> "distlock.txn.http.targets.$name.url=http://127.0.0.1:$port" }.toTypedArray(),
                *properties,
                *settings,
            )
            .run()
    }

    private fun jdbc(context: ConfigurableApplicationContext) = context.getBean(JdbcTemplate::class.java)

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    class Application

    companion object {
        /** Above the codecs' default limit, and below distlock's limit of 1 MB. */
        const val CODEC_BYTES_MAX = 1_020_000
    }
}
