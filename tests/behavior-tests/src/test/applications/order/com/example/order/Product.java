package com.example.order;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
@Cacheable
class Product {

    @Id
    String item;

    int price;
}
