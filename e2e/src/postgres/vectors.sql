begin;
create extension vector;
create table items as select id, array[id, id % 7, 1]::vector(3) as embedding from generate_series(1, 1000) id;
create index on items using hnsw (embedding vector_l2_ops);
commit;
