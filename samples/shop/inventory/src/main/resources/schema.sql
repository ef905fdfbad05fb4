create table if not exists stock (
    item varchar(50) primary key,
    quantity int not null
);
create table if not exists restocks (
    order_id varchar(36) primary key -- a closed order whose items are back in stock
);
insert into stock select * from (values ('coffee', 1000), ('tea', 1000)) as items where not exists (select 1 from stock);
