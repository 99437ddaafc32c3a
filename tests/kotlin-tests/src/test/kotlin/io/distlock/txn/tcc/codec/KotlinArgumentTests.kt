package io.distlock.txn.tcc.codec

import com.fasterxml.jackson.annotation.JsonCreator
import com.fasterxml.jackson.annotation.JsonIgnore
import com.fasterxml.jackson.annotation.JsonProperty
import com.fasterxml.jackson.annotation.JsonValue
import io.distlock.devservers.StoredRecords
import io.distlock.diagnostics.Problems
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatIllegalStateException
import org.junit.jupiter.api.DynamicTest.dynamicTest
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestFactory
import tools.jackson.databind.json.JsonMapper

class KotlinArgumentTests {
    @JvmInline value class Sku(val code: String)

    @JvmInline value class Count(val number: Int)

    data class Flag(val sku: String, val isGift: Boolean)

    data class Id(val value: String)

    data class Defaults(val sku: String = "a", val count: Int = 1, val note: String? = "none", val isGift: Boolean = false)

    data class Nested(val id: Id, val flags: List<Flag>, val extra: Map<String, Any>, val pair: Pair<String, Int>?)

    data class Values(val sku: Sku, val count: Count?, val others: List<Sku>, val more: Count = Count(2))

    data class Names(val xCoord: Int, val URL: String, val isOpen: String, val gift: String, val isGift: Boolean, internal val row: Int)

    data class Plain(val sku: String, val count: Int, val note: String?) {
        val label get() = "$count $sku"
    }

    data class Mutable(var sku: String = "", var isGift: Boolean? = null, internal var note: String? = null)

    data class Renamed(@param:JsonProperty("s") @get:JsonProperty("s") val sku: String, val count: Int)

    data class Bean(var sku: String = "", var isGift: Boolean = false)

    data class Ignoring(val sku: String, @get:JsonIgnore val cache: String? = null)

    data class Wrapped @JsonCreator(mode = JsonCreator.Mode.DELEGATING) constructor(@get:JsonValue val sku: String)

    data class Grown(val sku: String, val count: Int, val note: String = "none")

    private val arguments = listOf(
        Flag("a", true),
        Id("a"),
        Defaults(),
        Defaults("b", 0, null, true),
        Nested(Id("a"), listOf(Flag("b", true)), mapOf("id" to 5L), "x" to 1),
        Nested(Id("a"), emptyList(), emptyMap(), null),
        Values(Sku("a"), Count(1), listOf(Sku("b"))),
        Values(Sku("a"), null, emptyList(), Count(0)),
        Names(1, "u", "yes", "card", true, 2),
        Mutable("a", true, "n"),
        Bean("a", true),
    )

    @TestFactory
    fun argumentsComeBack() = arguments.map { value ->
        dynamicTest(value.toString()) {
            val codec = codec(value.javaClass)

            assertThat(ArgumentCodec.objectionTo(ArgumentCodec.types().constructType(value.javaClass))).isNull()
            assertThat(codec.decode(codec.encode(listOf(value)))).containsExactly(value)
        }
    }

    @Test
    fun releasedRecordsComeBack() {
        val released = StoredRecords.released(1, "kotlin-arguments") {
            StoredRecords.of(arguments.associate { it.toString() to codec(it.javaClass).encode(listOf(it)) })
        }.texts()

        assertThat(released).isNotEmpty()
        released.forEach { (name, record) ->
            val value = arguments.single { it.toString() == name }
            assertThat(codec(value.javaClass).decode(record)).containsExactly(value)
        }
    }

    /** Earlier versions used Jackson without any support for Kotlin. Equal text means that each version reads the other's records. */
    @TestFactory
    fun recordsOfClassesThatAlreadyWorkedAreUnchanged() =
        listOf(Plain("a", 1, null), Id("a"), Mutable("a", true, "n"), Renamed("a", 1), Ignoring("a"), Wrapped("a")).map { value ->
            dynamicTest(value.toString()) {
                val earlier = JsonMapper.builder().build()
                val record = """{"version":1,"arguments":[${earlier.writeValueAsString(value)}]}"""
                val codec = codec(value.javaClass)

                assertThat(earlier.readValue(earlier.writeValueAsString(value), value.javaClass)).isEqualTo(value)
                assertThat(codec.decode(record)).containsExactly(value)
                assertThat(earlier.readTree(codec.encode(listOf(value)))).isEqualTo(earlier.readTree(record))
            }
        }

    @Test
    fun propertiesThatARecordLacksGetTheirDefaults() {
        assertThat(decode<Defaults>("""{"sku":"b"}""")).isEqualTo(Defaults("b"))
        assertThat(decode<Grown>("""{"sku":"b","count":2}""")).isEqualTo(Grown("b", 2))
    }

    @Test
    fun missingPropertyWithoutADefaultIsAnError() {
        assertThatIllegalStateException().isThrownBy { decode<Grown>("""{"sku":"b"}""") }
        assertThatIllegalStateException().isThrownBy { decode<Grown>("""{"count":2}""") }
    }

    private inline fun <reified T> decode(json: String): Any? =
        codec(T::class.java).decode("""{"version":1,"arguments":[$json]}""").single()

    private fun codec(type: Class<*>) =
        ArgumentCodec("stock", listOf(ArgumentCodec.types().constructType(type)), 1000, ArgumentWarnings("stock", Problems.withDefaults()))
}
