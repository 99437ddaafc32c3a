package example;

import org.springframework.data.annotation.Id;
import org.springframework.data.relational.core.mapping.Table;
import org.springframework.data.repository.CrudRepository;

/** Unlike {@link Orders}, this repository names its store, so no starter may remove it. */
interface Invoices extends CrudRepository<Invoices.Invoice, Long> {

    @Table
    record Invoice(@Id Long id) {}
}
