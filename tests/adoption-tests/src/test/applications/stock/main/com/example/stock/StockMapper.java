package com.example.stock;

import java.util.List;
import org.apache.ibatis.annotations.Mapper;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;

@Mapper
interface StockMapper {

    @Select("SELECT item FROM stock WHERE quantity > 0")
    List<String> available();

    @Update("UPDATE stock SET quantity = quantity - 1 WHERE item = #{item} AND quantity > 0")
    boolean deduct(String item);

    @Update("DELETE FROM stock WHERE item = #{item}")
    boolean delete(String item);
}
