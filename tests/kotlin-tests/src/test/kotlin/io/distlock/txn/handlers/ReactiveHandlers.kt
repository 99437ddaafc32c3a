package io.distlock.txn.handlers

import java.nio.file.Path
import java.security.Principal
import java.time.Duration
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Configuration
import org.springframework.core.MethodParameter
import org.springframework.core.annotation.Order
import org.springframework.core.io.buffer.DataBufferUtils
import org.springframework.http.codec.multipart.FilePart
import org.springframework.http.codec.multipart.Part
import org.springframework.util.MultiValueMap
import org.springframework.web.bind.annotation.GetMapping
import org.springframework.web.bind.annotation.PostMapping
import org.springframework.web.bind.annotation.RequestBody
import org.springframework.web.bind.annotation.RequestParam
import org.springframework.web.bind.annotation.RequestPart
import org.springframework.web.bind.annotation.RestController
import org.springframework.web.client.RestClient
import org.springframework.web.reactive.BindingContext
import org.springframework.web.reactive.config.WebFluxConfigurer
import org.springframework.web.reactive.function.server.ServerResponse
import org.springframework.web.reactive.function.server.router
import org.springframework.web.reactive.result.method.HandlerMethodArgumentResolver
import org.springframework.web.reactive.result.method.annotation.ArgumentResolverConfigurer
import org.springframework.web.server.ServerWebExchange
import org.springframework.web.server.ServerWebExchangeDecorator
import org.springframework.web.server.WebFilter
import org.springframework.web.server.WebSession
import reactor.core.publisher.Flux
import reactor.core.publisher.Mono
import reactor.core.publisher.Sinks
import reactor.core.scheduler.Schedulers

/** The handlers with WebFlux's own types. */
@RestController
class ReactiveHandlers(private val stock: Stock, clients: RestClient.Builder) {
    private val client = clients.build()

    /** What a request with the parameter `paused` waits for in a filter. */
    val pause: Sinks.Empty<Void> = Sinks.empty()

    @PostMapping("/file")
    fun file(work: Work, @RequestPart file: FilePart) = stock.take(work).also { check(file.filename() == FILE_NAME) }

    @PostMapping("/bound-file")
    fun boundFile(work: Work, upload: Upload) = stock.take(work).also { check(upload.file.filename() == FILE_NAME) }

    @PostMapping("/session")
    fun session(work: Work, session: WebSession) = stock.take(work)

    @PostMapping("/raw")
    fun raw(work: Work, exchange: ServerWebExchange): Mono<Void> =
        exchange.response.writeWith(
            DataBufferUtils.join(exchange.request.body).map { body ->
                val received = body.readableByteCount().also { DataBufferUtils.release(body) }
                exchange.response.bufferFactory().allocateBuffer(received).write(stock.take(work, received).toByteArray())
            },
        )

    @PostMapping("/mono-body")
    fun monoBody(work: Work, @RequestBody body: Mono<String>): Mono<String> = body.map { stock.take(work, it.length) }

    /** Spring parses this argument apart from the exchange, and leaves its files to the handler. */
    @PostMapping("/all-parts")
    fun allParts(@RequestParam id: String, @RequestParam size: Int, @RequestBody parts: MultiValueMap<String, Part>): Mono<String> =
        parts.getValue("file").single().delete().thenReturn(stock.take(Work(id, size)))

    /** Waits on its own thread for everything that would otherwise return to that thread. */
    @PostMapping("/blocking")
    fun blocking(work: Work, exchange: ServerWebExchange): String {
        exchange.session.block()
        exchange.getPrincipal<Principal>().block()
        val file = exchange.multipartData.block()!!.getValue("file").single()
        return stock.take(work, DataBufferUtils.join(file.content()).block()!!.readableByteCount())
    }

    @PostMapping("/custom-argument")
    fun customArgument(work: Work, tenant: Tenant) = stock.take(work)

    @PostMapping("/own-exchange")
    fun ownExchange(work: Work, exchange: OwnExchange) = stock.take(work)

    @PostMapping("/many-sessions")
    fun manySessions(work: Work, exchange: ServerWebExchange): Mono<String> =
        Flux.range(0, 200).flatMap { exchange.session }.then(Mono.fromCallable { stock.take(work) })

    /** The callback runs after the outcome, and so after the response. */
    @PostMapping("/store-after-commit")
    fun storeAfterCommit(work: Work, @RequestPart file: FilePart): String =
        stock.take(work) { file.transferTo(stored(work.id)).block() }

    @PostMapping("/transfer")
    fun transfer(work: Work, @RequestPart file: FilePart): Mono<String> {
        stock.take(work)
        val detached = file.transferTo(stored(work.id)).then(Mono.fromSupplier { Thread.currentThread().name }).cache()
        detached.subscribe()
        return detached
    }

    @PostMapping("/resume")
    fun resume(work: Work) = stock.take(work).also { pause.tryEmitEmpty().orThrow() }

    @PostMapping("/store-then-write")
    fun storeThenWrite(work: Work, @RequestPart file: FilePart): Mono<String> =
        file.transferTo(stored(work.id)).then(Mono.fromCallable { stock.take(work).also { check(stored(work.id).toFile().delete()) } })

    @GetMapping("/wait")
    fun waitInGet(): Mono<Long> = Mono.delay(DELAY)

    @PostMapping("/only-wait")
    fun waitInPost(): Mono<Long> = Mono.delay(DELAY)

    @PostMapping("/write-then-wait")
    fun writeThenWait(@RequestParam url: String): Mono<Long> {
        client.post().uri("$url/json?id=indirect&size=1").retrieve().toBodilessEntity()
        return Mono.delay(DELAY)
    }

    @PostMapping("/call-then-wait")
    fun callThenWait(@RequestParam url: String): Mono<Long> {
        client.get().uri(url).retrieve().toBodilessEntity()
        return Mono.delay(DELAY)
    }

    /** Waits for the task, so that it runs while the call is open. */
    @PostMapping("/background")
    fun background(work: Work): Mono<String> =
        Mono.fromFuture(Mono.fromCallable { stock.take(work) }.subscribeOn(Schedulers.boundedElastic()).toFuture().thenApply { it!! })

    @Bean
    fun routes() = router {
        POST("/leaving-function") { request ->
            val work = Work(request.queryParam("id").get(), request.queryParam("size").get().toInt())
            Mono.fromCallable { stock.take(work) }.subscribeOn(Schedulers.boundedElastic()).flatMap(ServerResponse.ok()::bodyValue)
        }
        POST("/function") { request ->
            val work = Work(request.queryParam("id").get(), request.queryParam("size").get().toInt())
            request.bodyToMono(String::class.java).flatMap { ServerResponse.ok().bodyValue(stock.take(work, it.length)) }
        }
    }

    /** Like a security filter, it continues on another thread, and supplies the principal from one. */
    @Bean
    @Order(0)
    fun authentication() = WebFilter { exchange, chain ->
        val principal = Mono.delay(DELAY).map { Principal { "shop" } }
        val authenticated = exchange.mutate().principal(principal).build()
        val isOwn = exchange.request.path.value() == "/own-exchange"
        Mono.delay(DELAY).then(chain.filter(if (isOwn) OwnExchange(authenticated) else authenticated))
    }

    @Bean
    @Order(1)
    fun pausing() = WebFilter { exchange, chain ->
        if (exchange.request.queryParams.containsKey("paused")) pause.asMono().then(chain.filter(exchange)) else chain.filter(exchange)
    }

    class OwnExchange(exchange: ServerWebExchange) : ServerWebExchangeDecorator(exchange)

    class Tenant(val name: String)

    /** Looks up an argument on another thread. */
    @Configuration(proxyBeanMethods = false)
    class Tenants : WebFluxConfigurer, HandlerMethodArgumentResolver {
        override fun configureArgumentResolvers(configurer: ArgumentResolverConfigurer) = configurer.addCustomResolver(this)

        override fun supportsParameter(parameter: MethodParameter) = parameter.parameterType == Tenant::class.java

        override fun resolveArgument(parameter: MethodParameter, context: BindingContext, exchange: ServerWebExchange): Mono<Any> =
            Mono.delay(DELAY).map { Tenant("shop") }
    }

    class Upload(val file: FilePart)

    companion object {
        const val FILE_NAME = "stock.txt"
        private val DELAY = Duration.ofMillis(1)

        fun stored(id: String): Path = Path.of("target", "upload-$id")
    }
}
